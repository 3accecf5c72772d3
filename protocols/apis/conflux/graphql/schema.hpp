#pragma once

#include <string>
#include <string_view>

#include <boost/json/object.hpp>

#include "protocols/apis/conflux/graphql/syntax.hpp"

/// The Conflux config release API's GraphQL schema. Immutable and thread-safe.
namespace muster::conflux::graphql {

namespace json = boost::json;

std::string_view schema_text();

/// Also finds the built-in types. Returns null if there is no such type.
const definition* find_type(std::string_view name);
/// Also finds `__typename`, `__schema` and `__type` where they are allowed.
const declaration* find_field(const definition& of, std::string_view name);
const declaration* find_directive(std::string_view name);

/// The value of `__schema`. Types appear only by name.
const json::value& described_schema();
/// The complete `__Type` value, or null if there is no such type.
const json::value& described_type(std::string_view name);

/// Returns a field's or argument's JSON name: `version_id` for `versionId`.
std::string member_name(std::string_view field);

} // namespace muster::conflux::graphql
