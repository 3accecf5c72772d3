#pragma once

#include <string>
#include <string_view>

#include <boost/json/object.hpp>

#include "protocols/conflux/graphql/syntax.hpp"

/// Conflux' one schema. Immutable, any thread.
namespace muster::conflux::graphql {

namespace json = boost::json;

std::string_view schema_text();

/// Null if there is none. Also those that every schema has.
const definition* find_type(std::string_view name);
/// Also `__typename`, `__schema` and `__type`, where they may stand.
const declaration* find_field(const definition& of, std::string_view name);
const declaration* find_directive(std::string_view name);

/// What `__schema` gives. Types are there by their names only.
const json::value& described_schema();
/// The whole of a `__Type`; null if there is none.
const json::value& described_type(std::string_view name);

/// What a field or an argument is called in JSON: `versionId` is `version_id`.
std::string member_name(std::string_view field);

} // namespace muster::conflux::graphql
