#pragma once

#include <string>
#include <string_view>

#include "actors/core/base/result.hpp"

/// Reads text files in whatever encoding an editor saved them.
namespace muster::source {

/// Returns the text as UTF-8 without a byte-order mark. UTF-16 is detected by
/// its mark or its zero bytes. A lone carriage return becomes a line feed.
/// Bytes in other encodings are kept, so users of a value must check `is_utf8`.
/// Fails with `invalid_argument` for UTF-32 and binary data.
result<std::string> decode_text(std::string bytes);

/// Reads a file of at most 4 MiB through `decode_text`. The error's text begins
/// with the path.
result<std::string> read_text(const std::string& path);

/// Whether the path has the extension (such as ".yml"), ignoring case.
bool has_extension(std::string_view path, std::string_view extension);

} // namespace muster::source
