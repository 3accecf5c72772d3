#pragma once

#include <cstddef>
#include <string>
#include <string_view>

/// Validates and repairs UTF-8 in external text.
///
/// This does not use a library, because repair must know where the text is
/// invalid and replace as many bytes at once as Java does. Otherwise clients
/// that compare digests would never agree with us. These pure functions can run
/// on any thread.
namespace muster {

/// U+FFFD, which replaces invalid bytes.
inline constexpr std::string_view replacement_character = "\xEF\xBF\xBD";

/// Whether all bytes are below 0x80.
bool is_ascii(std::string_view text) noexcept;

/// The length of the well-formed UTF-8 prefix (Unicode 15, table 3-7).
std::size_t utf8_prefix(std::string_view text) noexcept;

inline bool is_utf8(std::string_view text) noexcept {
  return utf8_prefix(text) == text.size();
}

/// Replaces each malformed sequence with as many U+FFFD as Java's `new
/// String(bytes, UTF_8)` does. The result is at most three times as long.
std::string to_utf8(std::string_view text);

/// Appends a code point. Surrogates and values above U+10FFFF become U+FFFD.
void append_utf8(std::string& out, char32_t code);

/// A code point at the start of a text.
struct code_point {
  char32_t value = 0;
  std::size_t length = 0; ///< in bytes; 0 if the text starts with invalid UTF-8
};

/// `text` must not be empty.
code_point first_code_point(std::string_view text) noexcept;

} // namespace muster
