#pragma once

#include <string_view>

#include <boost/json/value.hpp>

#include "actors/core/base/result.hpp"

/// Converts config content to JSON values for schema validation. These pure
/// functions can run on any thread. Texts must be UTF-8 without a byte order
/// mark. Errors are `invalid_argument`.
namespace muster::validation {

namespace json = boost::json;

/// These functions require text that has passed `check_syntax`.
json::value json_as_value(std::string_view text);
/// Dates and times become strings.
result<json::value> toml_as_value(std::string_view text);
/// Returns an object of strings. Dots in keys have no special meaning.
json::value properties_as_value(std::string_view text);

/// Returns an object of strings and sections, which are objects of strings.
result<json::value> ini_as_value(std::string_view text);

} // namespace muster::validation
