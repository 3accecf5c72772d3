#pragma once

#include <algorithm>
#include <string>
#include <string_view>

/// Character classes and letter case for ASCII, independent of the locale.
/// Other bytes belong to no class and are never changed. These pure functions
/// can run on any thread.
namespace muster::ascii {

constexpr char to_lower(char c) noexcept {
  return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
}

constexpr char to_upper(char c) noexcept {
  return c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c;
}

constexpr bool is_digit(char c) noexcept {
  return c >= '0' && c <= '9';
}

constexpr bool is_alpha(char c) noexcept {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}

constexpr bool is_alnum(char c) noexcept {
  return is_alpha(c) || is_digit(c);
}

/// Whether the text has only letters, digits and characters of `others`.
constexpr bool is_made_of(std::string_view text,
                          std::string_view others) noexcept {
  return std::ranges::all_of(
      text, [others](char c) { return is_alnum(c) || others.contains(c); });
}

constexpr bool equal_ignoring_case(std::string_view a,
                                   std::string_view b) noexcept {
  return std::ranges::equal(
      a, b, [](char x, char y) { return to_lower(x) == to_lower(y); });
}

/// Removes the characters of `blanks` from both ends.
constexpr std::string_view trim(std::string_view text,
                                std::string_view blanks = " \t") noexcept {
  text.remove_prefix(std::min(text.find_first_not_of(blanks), text.size()));
  return text.substr(0, text.find_last_not_of(blanks) + 1);
}

/// Also removes line ends, vertical tabs and form feeds.
constexpr std::string_view trim_space(std::string_view text) noexcept {
  return trim(text, " \t\n\v\f\r");
}

inline std::string lower(std::string_view text) {
  std::string out(text);
  for (auto& c : out)
    c = to_lower(c);
  return out;
}

inline std::string upper(std::string_view text) {
  std::string out(text);
  for (auto& c : out)
    c = to_upper(c);
  return out;
}

} // namespace muster::ascii
