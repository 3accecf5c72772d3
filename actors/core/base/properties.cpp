#include "actors/core/base/properties.hpp"

#include <charconv>
#include <cstdint>
#include <optional>

#include "actors/core/base/lines.hpp"
#include "actors/core/base/utf8.hpp"

namespace muster {
namespace {

bool is_blank(char c) {
  return c == ' ' || c == '\t' || c == '\f';
}

void skip_blanks(std::string_view& text) {
  while (!text.empty() && is_blank(text.front()))
    text.remove_prefix(1);
}

/// Consumes four hex digits. Returns nullopt if there are fewer.
std::optional<std::uint32_t> take_hex4(std::string_view& text) {
  std::uint32_t code = 0;
  if (text.size() < 4)
    return std::nullopt;
  const auto* end = text.data() + 4;
  const auto [stop, error] = std::from_chars(text.data(), end, code, 16);
  if (error != std::errc{} || stop != end)
    return std::nullopt;
  text.remove_prefix(4);
  return code;
}

bool is_high_surrogate(std::uint32_t c) {
  return c >= 0xD800 && c < 0xDC00;
}
bool is_low_surrogate(std::uint32_t c) {
  return c >= 0xDC00 && c < 0xE000;
}

/// Parses the text after "\u". Java writes a character above U+FFFF as two
/// escapes.
bool take_unicode(std::string_view& text, std::string& out) {
  const auto first = take_hex4(text);
  if (!first || is_low_surrogate(*first))
    return false;
  if (!is_high_surrogate(*first)) {
    append_utf8(out, *first);
    return true;
  }
  if (!text.starts_with("\\u"))
    return false;
  text.remove_prefix(2);
  const auto second = take_hex4(text);
  if (!second || !is_low_surrogate(*second))
    return false;
  append_utf8(out, 0x10000 + ((*first - 0xD800) << 10) + (*second - 0xDC00));
  return true;
}

/// Parses the text after a backslash. Returns false for a malformed \u.
bool take_escape(std::string_view& text, std::string& out) {
  if (text.empty())
    return true;
  const char c = text.front();
  text.remove_prefix(1);
  switch (c) {
  case 'u':
    return take_unicode(text, out);
  case 't':
    out += '\t';
    return true;
  case 'n':
    out += '\n';
    return true;
  case 'r':
    out += '\r';
    return true;
  case 'f':
    out += '\f';
    return true;
  default:
    out += c;
    return true;
  }
}

/// Reads until the end, or for a key until an unescaped separator.
bool take_part(std::string_view& text, std::string& out, bool is_key) {
  while (!text.empty()) {
    const char c = text.front();
    if (is_key && (c == '=' || c == ':' || is_blank(c)))
      return true;
    text.remove_prefix(1);
    if (c != '\\')
      out += c;
    else if (!take_escape(text, out))
      return false;
  }
  return true;
}

/// Natural lines, joined where one ends in an odd number of backslashes.
class line_reader {
public:
  explicit line_reader(std::string_view text) : rest_(text) {}

  /// Reads the next line without leading whitespace. Returns false at the end.
  bool next(std::string& line) {
    line.clear();
    bool more = false;
    do {
      if (rest_.empty())
        return !line.empty();
      auto natural = take_natural();
      if (!more)
        first_ = count_;
      skip_blanks(natural);
      const bool comment =
          !more && (natural.starts_with('#') || natural.starts_with('!'));
      more = !comment && continues(natural);
      if (more)
        natural.remove_suffix(1);
      line += natural;
    } while (more);
    return true;
  }

  int number() const { return first_; }

private:
  std::string_view take_natural() {
    ++count_;
    return take_text_line(rest_);
  }

  static bool continues(std::string_view line) {
    const auto last = line.find_last_not_of('\\');
    const auto run = last == line.npos ? line.size() : line.size() - last - 1;
    return run % 2 == 1;
  }

  std::string_view rest_;
  int count_ = 0;
  int first_ = 0;
};

} // namespace

std::optional<int> read_properties(std::string_view text,
                                   const std::function<void(property)>& take) {
  line_reader lines(text);
  std::string line;
  while (lines.next(line)) {
    if (line.empty() || line.front() == '#' || line.front() == '!')
      continue;
    property next;
    next.line = lines.number();
    std::string_view rest = line;
    const bool has_key = take_part(rest, next.key, true);
    skip_blanks(rest);
    if (!rest.empty() && (rest.front() == '=' || rest.front() == ':'))
      rest.remove_prefix(1);
    skip_blanks(rest);
    if (!has_key || !take_part(rest, next.value, false))
      return next.line;
    take(std::move(next));
  }
  return std::nullopt;
}

} // namespace muster
