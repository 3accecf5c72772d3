#pragma once

#include <algorithm>
#include <string_view>
#include <vector>

#include "actors/core/base/ascii.hpp"

namespace muster {

/// Returns the text before the first `separator`, or all of it if there is
/// none. Removes that part and the separator from `text`.
constexpr std::string_view take_until(std::string_view& text,
                                      char separator) noexcept {
  const auto head = text.substr(0, text.find(separator));
  text.remove_prefix(std::min(head.size() + 1, text.size()));
  return head;
}

/// Keeps empty parts, so the result has at least one.
inline std::vector<std::string_view> split(std::string_view text,
                                           char separator) {
  std::vector<std::string_view> parts;
  while (text.contains(separator))
    parts.push_back(take_until(text, separator));
  parts.push_back(text);
  return parts;
}

/// Splits at any of `separators`, trims the parts and drops the empty ones.
inline std::vector<std::string_view>
split_trimmed(std::string_view text, std::string_view separators,
              std::string_view blanks = " \t") {
  std::vector<std::string_view> parts;
  while (!text.empty()) {
    const auto head = text.substr(0, text.find_first_of(separators));
    if (const auto part = ascii::trim(head, blanks); !part.empty())
      parts.push_back(part);
    text.remove_prefix(std::min(head.size() + 1, text.size()));
  }
  return parts;
}

} // namespace muster
