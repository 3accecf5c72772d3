#include "actors/core/base/json_scanner.hpp"

#include <algorithm>
#include <array>
#include <charconv>

#include "actors/core/base/utf8.hpp"

namespace muster {

json_token json_scanner::next() {
  skip_all_of(" \t\r\n");
  const auto start = rest_;
  const auto token = rest_.empty() ? json_token::end : read_token();
  if (token == json_token::invalid && rest_.size() == start.size())
    rest_.remove_prefix(1);
  raw_ = start.substr(0, start.size() - rest_.size());
  return token;
}

bool json_scanner::consume(std::string_view word) {
  if (!rest_.starts_with(word))
    return false;
  rest_.remove_prefix(word.size());
  return true;
}

std::size_t json_scanner::skip_all_of(std::string_view characters) {
  const auto count =
      std::min(rest_.find_first_not_of(characters), rest_.size());
  rest_.remove_prefix(count);
  return count;
}

json_token json_scanner::read_token() {
  if (consume("\""))
    return read_string() ? json_token::string : json_token::invalid;
  constexpr std::string_view signs = "{}[],:";
  constexpr std::array tokens{json_token::open_object, json_token::close_object,
                              json_token::open_array,  json_token::close_array,
                              json_token::comma,       json_token::colon};
  if (const auto at = signs.find(rest_.front()); at != signs.npos) {
    rest_.remove_prefix(1);
    return tokens.at(at);
  }
  if (consume("true"))
    return json_token::true_value;
  if (consume("false"))
    return json_token::false_value;
  if (consume("null"))
    return json_token::null_value;
  return read_number() ? json_token::number : json_token::invalid;
}

bool json_scanner::read_number() {
  const auto read_digits = [this] { return skip_all_of("0123456789") > 0; };
  consume("-");
  if (!consume("0") && !read_digits())
    return false;
  if (consume(".") && !read_digits())
    return false;
  if (!consume("e") && !consume("E"))
    return true;
  if (!consume("+"))
    consume("-");
  return read_digits();
}

/// Starts after the opening quote. An invalid string is also read to its end.
bool json_scanner::read_string() {
  const auto is_special = [](unsigned char byte) {
    return byte == '"' || byte == '\\' || byte < ' ';
  };
  text_.clear();
  bool is_valid = true;
  for (;;) {
    const auto plain = static_cast<std::size_t>(
        std::ranges::find_if(rest_, is_special) - rest_.begin());
    text_.append(rest_.substr(0, plain));
    rest_.remove_prefix(plain);
    if (rest_.empty())
      return false;
    const char special = rest_.front();
    rest_.remove_prefix(1);
    if (special == '"')
      return is_valid;
    if (special != '\\' || !read_escape())
      is_valid = false;
  }
}

bool json_scanner::read_escape() {
  if (consume("u"))
    return read_code_point();
  constexpr std::string_view escapes = "\"\\/bfnrt";
  constexpr std::string_view meanings = "\"\\/\b\f\n\r\t";
  if (rest_.empty() || !escapes.contains(rest_.front()))
    return false;
  text_ += meanings[escapes.find(rest_.front())];
  rest_.remove_prefix(1);
  return true;
}

bool json_scanner::read_code_point() {
  const auto first = read_code_unit();
  if (!first)
    return false;
  auto code = *first;
  if (code >= 0xD800 && code <= 0xDFFF) {
    if (code > 0xDBFF || !consume("\\u"))
      return false;
    const auto low = read_code_unit().value_or(0);
    if (low < 0xDC00 || low > 0xDFFF)
      return false;
    code = 0x10000 + ((code - 0xD800) << 10U) + (low - 0xDC00);
  }
  append_utf8(text_, static_cast<char32_t>(code));
  return true;
}

std::optional<std::uint32_t> json_scanner::read_code_unit() {
  const auto digits = rest_.substr(0, 4);
  const auto* end = digits.data() + digits.size();
  std::uint32_t unit = 0;
  if (digits.size() < 4
      || std::from_chars(digits.data(), end, unit, 16).ptr != end)
    return std::nullopt;
  rest_.remove_prefix(digits.size());
  return unit;
}

} // namespace muster
