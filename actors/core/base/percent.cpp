#include "actors/core/base/percent.hpp"

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/hex.hpp"

namespace muster {

std::string percent_encode(std::string_view text) {
  constexpr std::string_view digits = "0123456789ABCDEF";
  std::string out;
  for (const char c : text)
    if (ascii::is_alnum(c) || c == '-' || c == '_' || c == '.' || c == '~') {
      out += c;
    } else {
      const auto byte = static_cast<unsigned char>(c);
      out += {'%', digits[byte >> 4U], digits[byte & 15U]};
    }
  return out;
}

std::string percent_decode(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    const bool has_room = text.size() >= 3 && text[0] == '%';
    const auto high = has_room ? hex_digit_value(text[1]) : std::nullopt;
    const auto low = has_room ? hex_digit_value(text[2]) : std::nullopt;
    out += high && low ? static_cast<char>(*high * 16 + *low) : text[0];
    text.remove_prefix(high && low ? 3 : 1);
  }
  return out;
}

} // namespace muster
