#include "actors/core/model/ai/document.hpp"

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <cstdint>
#include <optional>

#include "actors/core/base/text.hpp"
#include "actors/core/base/utf8.hpp"

namespace muster::model::ai {

namespace {

value to_number(std::string_view text) {
  if (const auto whole = parse_number<std::int64_t>(text))
    return *whole;
  if (const auto large = parse_number<std::uint64_t>(text))
    return *large;
  if (const auto real = parse_number<double>(text))
    return *real;
  return nullptr; // like JavaScript, for a number outside a double's range
}

/// Boost.JSON's parser rounds numbers inexactly, and what it accepts differs
/// between its versions, whereas all replicas must get the same result. Each
/// `read_` method returns false at invalid input.
class json_parser {
public:
  explicit json_parser(std::string_view json) : rest_(json) {}

  value parse() && {
    consume("\xEF\xBB\xBF");
    value out;
    const bool is_valid = read_value(0, out);
    skip_space();
    if (!is_valid || !rest_.empty())
      out = nullptr;
    return out;
  }

private:
  static constexpr std::size_t depth_max = 64;

  bool consume(std::string_view token) {
    if (!rest_.starts_with(token))
      return false;
    rest_.remove_prefix(token.size());
    return true;
  }

  std::size_t skip_all_of(std::string_view characters) {
    const auto count =
        std::min(rest_.find_first_not_of(characters), rest_.size());
    rest_.remove_prefix(count);
    return count;
  }

  void skip_space() { skip_all_of(" \t\r\n"); }
  bool read_digits() { return skip_all_of("0123456789") > 0; }

  bool read_token(std::string_view token) {
    skip_space();
    return consume(token);
  }

  bool read_value(std::size_t depth, value& out) {
    if (values_left_ == 0)
      return false;
    --values_left_;
    if (read_token("\"")) {
      std::string text;
      const bool is_valid = read_string(text);
      out.emplace_string() = std::string_view(text);
      return is_valid;
    }
    if (consume("{"))
      return depth < depth_max && read_members(depth + 1, out.emplace_object());
    if (consume("["))
      return depth < depth_max && read_items(depth + 1, out.emplace_array());
    if (consume("true"))
      out = true;
    else if (consume("false"))
      out = false;
    else if (consume("null"))
      out = nullptr;
    else
      return read_number(out);
    return true;
  }

  bool read_members(std::size_t depth, object& out) {
    for (bool is_first = true; !read_token("}"); is_first = false) {
      std::string key;
      if (!(is_first || read_token(",")) || !read_token("\"")
          || !read_string(key) || !read_token(":")
          || !read_value(depth, out[key]))
        return false;
    }
    return true;
  }

  bool read_items(std::size_t depth, array& out) {
    for (bool is_first = true; !read_token("]"); is_first = false)
      if (!(is_first || read_token(","))
          || !read_value(depth, out.emplace_back(nullptr)))
        return false;
    return true;
  }

  bool read_number(value& out) {
    const auto start = rest_;
    consume("-");
    if (!consume("0") && !read_digits())
      return false;
    if (consume(".") && !read_digits())
      return false;
    if (consume("e") || consume("E")) {
      if (!consume("+"))
        consume("-");
      if (!read_digits())
        return false;
    }
    out = to_number(start.substr(0, start.size() - rest_.size()));
    return true;
  }

  /// Starts after the opening quote.
  bool read_string(std::string& text) {
    while (!rest_.empty()) {
      const char c = rest_.front();
      rest_.remove_prefix(1);
      if (c == '"')
        return true;
      if (static_cast<unsigned char>(c) < ' ')
        return false;
      if (c != '\\')
        text += c;
      else if (!read_escape(text))
        return false;
    }
    return false;
  }

  bool read_escape(std::string& text) {
    if (consume("u"))
      return read_code_point(text);
    constexpr std::string_view escapes = "\"\\/bfnrt";
    constexpr std::string_view meanings = "\"\\/\b\f\n\r\t";
    if (rest_.empty() || !escapes.contains(rest_.front()))
      return false;
    text += meanings[escapes.find(rest_.front())];
    rest_.remove_prefix(1);
    return true;
  }

  std::optional<std::uint32_t> take_code_unit() {
    const auto digits = rest_.substr(0, 4);
    const auto* end = digits.data() + digits.size();
    std::uint32_t unit = 0;
    if (digits.size() < 4
        || std::from_chars(digits.data(), end, unit, 16).ptr != end)
      return std::nullopt;
    rest_.remove_prefix(digits.size());
    return unit;
  }

  bool read_code_point(std::string& text) {
    const auto first = take_code_unit();
    if (!first)
      return false;
    auto code = *first;
    if (code >= 0xD800 && code <= 0xDFFF) {
      if (code > 0xDBFF || !consume("\\u"))
        return false;
      const auto low = take_code_unit().value_or(0);
      if (low < 0xDC00 || low > 0xDFFF)
        return false;
      code = 0x10000 + ((code - 0xD800) << 10U) + (low - 0xDC00);
    }
    append_utf8(text, static_cast<char32_t>(code));
    return true;
  }

  std::string_view rest_;
  /// Limits the memory, because any config can be parsed.
  std::size_t values_left_ = 1U << 21U;
};

} // namespace

value parse_value(std::string_view text) {
  if (is_utf8(text))
    return json_parser(text).parse();
  return json_parser(to_utf8(text)).parse();
}

} // namespace muster::model::ai
