#pragma once

#include <string>
#include <string_view>

namespace muster {

/// Appends `text` as a quoted JSON string. '"', '\\' and control characters are
/// escaped, and invalid UTF-8 becomes U+FFFD.
void append_json_string(std::string& out, std::string_view text);

} // namespace muster
