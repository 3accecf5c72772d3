#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

/// Hexadecimal digits. These pure functions can run on any thread.
namespace muster {

/// Appends two lower-case digits per byte.
inline void append_hex(std::string& out, const std::uint8_t* bytes,
                       std::size_t size) {
  constexpr std::string_view digits = "0123456789abcdef";
  out.resize(out.size() + 2 * size);
  char* next = out.data() + out.size() - 2 * size;
  for (std::size_t i = 0; i < size; ++i) {
    *next++ = digits[bytes[i] >> 4U];
    *next++ = digits[bytes[i] & 15U];
  }
}

inline std::string to_hex(std::string_view bytes) {
  std::string out;
  append_hex(out, reinterpret_cast<const std::uint8_t*>(bytes.data()),
             bytes.size());
  return out;
}

/// Accepts both letter cases. Returns nullopt if `c` is not a digit.
constexpr std::optional<std::uint8_t> hex_digit_value(char c) noexcept {
  if (c >= '0' && c <= '9')
    return static_cast<std::uint8_t>(c - '0');
  if (c >= 'a' && c <= 'f')
    return static_cast<std::uint8_t>(c - 'a' + 10);
  if (c >= 'A' && c <= 'F')
    return static_cast<std::uint8_t>(c - 'A' + 10);
  return std::nullopt;
}

} // namespace muster
