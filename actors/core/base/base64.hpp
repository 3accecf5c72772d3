#pragma once

#include <optional>
#include <string>
#include <string_view>

/// Both forms of base64 (RFC 4648). These pure functions can run on any thread.
namespace muster {

enum class base64 {
  plain, ///< section 4: `+` and `/`; padded with `=`
  url,   ///< section 5: `-` and `_`; unpadded, as in tokens
};

std::string encode(base64 form, std::string_view bytes);

/// Returns nullopt if the text has any character outside the form's alphabet,
/// including `=`. Trailing bits that do not fill a byte are dropped.
std::optional<std::string> decode(base64 form, std::string_view text);

/// Whether `c` is in the form's alphabet.
bool is_letter(base64 form, char c) noexcept;

} // namespace muster
