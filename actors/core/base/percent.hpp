#pragma once

#include <string>
#include <string_view>

namespace muster {

/// Encodes everything except letters, digits and "-_.~" (RFC 3986). The result
/// is safe in any part of a URL or form.
std::string percent_encode(std::string_view text);

/// Decodes each `%XX`. Everything else stays, including `+` and a `%` that is
/// not followed by two hex digits.
std::string percent_decode(std::string_view text);

} // namespace muster
