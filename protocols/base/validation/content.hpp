#pragma once

#include <string>
#include <string_view>

#include "actors/core/base/result.hpp"

/// Validates config content before it is stored. These pure functions can run
/// on any thread, and their time grows with the text. Errors are
/// `invalid_argument`, with the position and the cause.
namespace muster::validation {

/// Returns json, yaml, toml, xml, ini, properties or text for a format name in
/// any letter case, a file extension or a media type.
result<std::string> format_named(std::string_view word);
std::string_view media_type_of(std::string_view format);

result<void> check_schema(std::string_view schema);
/// Checks the format's syntax, then the JSON Schema if there is one.
result<void> check_content(std::string_view format, std::string_view content,
                           std::string_view schema);

} // namespace muster::validation
