#pragma once

#include <string_view>
#include <vector>

#include <boost/json/value.hpp>

#include "actors/core/base/result.hpp"

/// Contents as the values that a JSON Schema is about. Pure, any thread. Texts
/// are UTF-8 without a byte-order mark; errors are `invalid_argument`.
namespace muster::conflux {

namespace json = boost::json;

/// These take only what `check_syntax` has passed.
json::value json_as_value(std::string_view text);
/// One value for each document, with aliases and merge keys expanded.
result<std::vector<json::value>> yaml_as_values(std::string_view text);
/// Dates and times become texts.
result<json::value> toml_as_value(std::string_view text);
/// An object of texts; dots in keys mean nothing.
json::value properties_as_value(std::string_view text);

/// An object of texts and of sections, which are objects of texts.
result<json::value> ini_as_value(std::string_view text);

} // namespace muster::conflux
