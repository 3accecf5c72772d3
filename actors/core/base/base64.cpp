#include "actors/core/base/base64.hpp"

#include <cstdint>

namespace muster {

namespace {

constexpr std::string_view letters =
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";

char letter(base64 form, std::uint32_t value) {
  if (value < letters.size())
    return letters[value];
  return form == base64::plain ? "+/"[value - 62] : "-_"[value - 62];
}

/// Returns 64 for a character outside the alphabet.
std::uint32_t value(base64 form, char c) {
  if (c >= 'A' && c <= 'Z')
    return static_cast<std::uint32_t>(c - 'A');
  if (c >= 'a' && c <= 'z')
    return static_cast<std::uint32_t>(c - 'a') + 26;
  if (c >= '0' && c <= '9')
    return static_cast<std::uint32_t>(c - '0') + 52;
  if (c == letter(form, 62))
    return 62;
  return c == letter(form, 63) ? 63 : 64;
}

} // namespace

std::string encode(base64 form, std::string_view bytes) {
  std::string out;
  out.reserve((bytes.size() + 2) / 3 * 4);
  std::uint32_t bits = 0;
  unsigned count = 0;
  for (const char c : bytes) {
    bits = bits << 8U | static_cast<unsigned char>(c);
    for (count += 8; count >= 6; count -= 6)
      out += letter(form, bits >> (count - 6) & 63U);
  }
  if (count > 0)
    out += letter(form, bits << (6 - count) & 63U);
  while (form == base64::plain && out.size() % 4 != 0)
    out += '=';
  return out;
}

std::optional<std::string> decode(base64 form, std::string_view text) {
  std::string out;
  out.reserve(text.size() * 3 / 4);
  std::uint32_t bits = 0;
  unsigned count = 0;
  for (const char c : text) {
    const auto six = value(form, c);
    if (six == 64)
      return std::nullopt;
    bits = bits << 6U | six;
    count += 6;
    if (count >= 8) {
      count -= 8;
      out += static_cast<char>(bits >> count & 0xFFU);
    }
  }
  return out;
}

bool is_letter(base64 form, char c) noexcept {
  return value(form, c) != 64;
}

} // namespace muster
