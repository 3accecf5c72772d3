#include "protocols/base/filter/literals.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <cstddef>
#include <cstdio>
#include <limits>
#include <system_error>
#include <utility>

#include "actors/core/base/text.hpp"
#include "actors/core/base/utf8.hpp"

namespace muster::filter {

namespace {

constexpr std::string_view invalid_syntax = "invalid syntax";
constexpr std::string_view out_of_range = "value out of range";

/// The letters that may follow a backslash, and the characters they represent.
constexpr std::string_view escape_letters = "abfnrtv\\\"";
constexpr std::string_view escaped = "\a\b\f\n\r\t\v\\\"";

/// Returns the base of `digits`, and removes a prefix such as `0x`.
int take_base(std::string_view& digits) {
  if (!digits.starts_with('0'))
    return 10;
  static constexpr std::array<std::pair<char, int>, 3> prefixes{
      {{'b', 2}, {'o', 8}, {'x', 16}}};
  if (digits.size() > 2) // `0` alone is a digit, too
    for (const auto& [letter, base] : prefixes)
      if ((digits[1] | 0x20) == letter) {
        digits.remove_prefix(2);
        return base;
      }
  return 8;
}

/// Removes underscores between digits. Returns nullopt if one is anywhere else,
/// except directly after a prefix.
std::optional<std::string> join_digits(std::string_view digits, bool prefixed) {
  std::string joined;
  bool after_digit = prefixed;
  for (const char c : digits) {
    if (c == '_' && !after_digit)
      return std::nullopt;
    after_digit = c != '_';
    if (after_digit)
      joined += c;
  }
  if (!after_digit)
    return std::nullopt;
  return joined;
}

/// Parses and consumes `length` digits at the start of `text`.
std::optional<std::uint32_t> take_code(std::string_view& text,
                                       std::size_t length, int base) {
  std::uint32_t code = 0;
  if (text.size() < length)
    return std::nullopt;
  const auto* end = text.data() + length;
  const auto [stop, fault] = std::from_chars(text.data(), end, code, base);
  if (fault != std::errc{} || stop != end)
    return std::nullopt;
  text.remove_prefix(length);
  return code;
}

/// Consumes the escape at the start of `text`, after the backslash, and appends
/// its value.
bool take_escape(std::string_view& text, std::string& out) {
  if (text.empty())
    return false;
  const char letter = text.front();
  if (const auto at = escape_letters.find(letter); at != std::string::npos) {
    out += escaped[at];
    text.remove_prefix(1);
    return true;
  }
  if (letter >= '0' && letter <= '7') {
    const auto byte = take_code(text, 3, 8);
    if (!byte || *byte > 0xff)
      return false;
    out += static_cast<char>(*byte);
    return true;
  }
  text.remove_prefix(1);
  const auto length = letter == 'x' ? 2U : letter == 'u' ? 4U : 8U;
  if (letter != 'x' && letter != 'u' && letter != 'U')
    return false;
  const auto code = take_code(text, length, 16);
  if (!code)
    return false;
  if (letter == 'x') {
    out += static_cast<char>(*code);
    return true;
  }
  if (*code > 0x10ffff || (*code >= 0xd800 && *code < 0xe000))
    return false;
  append_utf8(out, *code);
  return true;
}

/// Control characters must be escaped in a line of text.
bool is_control(char32_t code) {
  return code < 0x20 || (code >= 0x7f && code < 0xa0);
}

void append_hex(std::string& out, const char* format, unsigned value) {
  std::array<char, 12> text{};
  const int length = std::snprintf(text.data(), text.size(), format, value);
  out.append(text.data(), static_cast<std::size_t>(length));
}

} // namespace

std::expected<std::int64_t, std::string_view>
read_integer(std::string_view text) {
  const bool negative = text.starts_with('-');
  if (negative || text.starts_with('+'))
    text.remove_prefix(1);
  const auto length = text.size();
  const int base = take_base(text);
  const auto digits = join_digits(text, text.size() != length);
  if (!digits)
    return std::unexpected(invalid_syntax);
  std::uint64_t value = 0;
  const auto* end = digits->data() + digits->size();
  const auto [stop, fault] = std::from_chars(digits->data(), end, value, base);
  if (stop != end || fault == std::errc::invalid_argument)
    return std::unexpected(invalid_syntax);
  const auto limit =
      static_cast<std::uint64_t>(std::numeric_limits<std::int64_t>::max())
      + (negative ? 1 : 0);
  if (fault != std::errc{} || value > limit)
    return std::unexpected(out_of_range);
  return static_cast<std::int64_t>(negative ? 0 - value : value);
}

std::optional<bool> read_boolean(std::string_view text) {
  static constexpr std::array<std::string_view, 12> words{
      "1", "t", "T", "true",  "TRUE",  "True",
      "0", "f", "F", "false", "FALSE", "False"};
  const auto* const at = std::ranges::find(words, text);
  if (at == words.end())
    return std::nullopt;
  return at - words.begin() < 6;
}

std::optional<std::string> unescape(std::string_view text) {
  std::string out;
  out.reserve(text.size());
  while (!text.empty()) {
    const char c = text.front();
    text.remove_prefix(1);
    if (c == '\n' || (c == '\\' && !take_escape(text, out)))
      return std::nullopt;
    if (c != '\\')
      out += c;
  }
  return out;
}

std::string quote(std::string_view text) {
  std::string out = "\"";
  while (!text.empty()) {
    const auto [code, length] = first_code_point(text);
    const auto letter = escaped.find(text.front());
    if (length == 0)
      append_hex(out, "\\x%02x", static_cast<unsigned char>(text.front()));
    else if (letter != std::string::npos)
      (out += '\\') += escape_letters[letter];
    else if (is_control(code))
      append_hex(out, code < 0x80 ? "\\x%02x" : "\\u%04x", code);
    else
      out += text.substr(0, length);
    text.remove_prefix(std::max<std::size_t>(length, 1));
  }
  out += '"';
  return out;
}

result<std::chrono::nanoseconds> read_duration(std::string_view text) {
  using std::chrono::nanoseconds;
  constexpr std::uint64_t second_ns = 1'000'000'000;
  static constexpr std::array<std::pair<std::string_view, std::uint64_t>, 8>
      units{{{"ns", 1},
             {"us", 1'000},
             {"µs", 1'000},
             {"μs", 1'000},
             {"ms", 1'000'000},
             {"s", second_ns},
             {"m", 60 * second_ns},
             {"h", 3'600 * second_ns}}};
  constexpr std::string_view digits = "0123456789.";
  constexpr long double ns_max = 9e18L;
  const auto fault = [text](const std::string& what) {
    return fail(errc::invalid_argument,
                "time: " + what + " duration " + quote(text));
  };
  auto rest =
      text.substr(text.starts_with('-') || text.starts_with('+') ? 1 : 0);
  if (rest == "0")
    return nanoseconds{0};
  long double sum = 0;
  do {
    const auto number = rest.substr(0, rest.find_first_not_of(digits));
    rest.remove_prefix(number.size());
    const auto unit = rest.substr(0, rest.find_first_of(digits));
    rest.remove_prefix(unit.size());
    const auto value = parse_number<double>(number);
    if (!value)
      return fault("invalid");
    const auto* const known =
        std::ranges::find(units, unit, &decltype(units)::value_type::first);
    if (known == units.end())
      return fault(unit.empty() ? "missing unit in"
                                : "unknown unit " + quote(unit) + " in");
    sum += static_cast<long double>(known->second) * *value;
  } while (!rest.empty());
  if (sum > ns_max)
    return fault("invalid");
  return nanoseconds{std::llround(text.starts_with('-') ? -sum : sum)};
}

} // namespace muster::filter
