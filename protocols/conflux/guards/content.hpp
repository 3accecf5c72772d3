#pragma once

#include <string>
#include <string_view>

#include "actors/core/base/result.hpp"

/// Whether a content may be stored. Pure, any thread; the time grows with the
/// text. Errors are `invalid_argument`, with the place and the cause.
namespace muster::conflux {

/// json, yaml, toml, xml, ini, properties or text, from a name in any case, the
/// ending of a file or a media type.
result<std::string> format_named(std::string_view word);
std::string_view media_type_of(std::string_view format);

result<void> check_schema(std::string_view schema);
/// The syntax of its format, then the JSON Schema if there is one.
result<void> check_content(std::string_view format, std::string_view content,
                           std::string_view schema);

} // namespace muster::conflux
