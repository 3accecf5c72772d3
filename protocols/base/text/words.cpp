#include "protocols/base/text/words.hpp"

#include "actors/core/base/ascii.hpp"

namespace muster::common {

std::string_view trim(std::string_view text) noexcept {
  const auto is_blank = [](char c) {
    return static_cast<unsigned char>(c) <= ' ';
  };
  while (!text.empty() && is_blank(text.front()))
    text.remove_prefix(1);
  while (!text.empty() && is_blank(text.back()))
    text.remove_suffix(1);
  return text;
}

bool blank(std::string_view text) noexcept {
  return trim(text).empty();
}

bool same_letters(std::string_view a, std::string_view b) noexcept {
  return ascii::equal_ignoring_case(a, b);
}

} // namespace muster::common
