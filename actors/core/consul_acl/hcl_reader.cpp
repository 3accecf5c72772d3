#include "actors/core/consul_acl/hcl_reader.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/hex.hpp"
#include "actors/core/base/utf8.hpp"

namespace muster::consul::acl {

namespace {

constexpr std::string_view byte_order_mark = "\xEF\xBB\xBF";

constexpr bool is_blank(char c) noexcept {
  return c == ' ' || c == '\t' || c == '\r' || c == '\n';
}
constexpr bool is_letter(char c) noexcept {
  return ascii::is_alpha(c) || c == '_';
}
/// These occur in numbers and, after the first letter, in names.
constexpr bool is_sign(char c) noexcept {
  return c == '-' || c == '.' || c == '+';
}

/// Returns 16 for a character that is not a hex digit.
constexpr unsigned digit(char c) noexcept {
  return hex_digit_value(c).value_or(16);
}

/// Returns a position such as `10:3`. It counts characters, starting at 1.
std::string line_and_column(std::string_view before, std::size_t beyond) {
  const auto line = std::ranges::count(before, '\n') + 1;
  before.remove_prefix(before.rfind('\n') + 1);
  const auto characters = std::ranges::count_if(before, [](char c) {
    return (static_cast<unsigned char>(c) & 0xC0) != 0x80;
  });
  return std::to_string(line) + ':'
         + std::to_string(static_cast<std::size_t>(characters) + 1 + beyond);
}

} // namespace

hcl_reader::hcl_reader(std::string_view text) : text_(text) {
  if (text_.starts_with(byte_order_mark))
    text_.remove_prefix(byte_order_mark.size());
  const auto well_formed = utf8_prefix(text_);
  if (const auto zero = text_.find('\0'); zero < well_formed)
    fail(zero, "unexpected null character (0x00)");
  else if (well_formed < text_.size())
    fail(well_formed, "illegal UTF-8 encoding");
  const auto* const first = std::ranges::find_if_not(text_, is_blank);
  json_ = first != text_.end() && *first == '{';
  scan();
  if (json_)
    open();
}

void hcl_reader::fail(std::size_t position, std::size_t beyond,
                      std::string_view why) {
  if (error_.empty())
    error_ = "At " + line_and_column(text_.substr(0, position), beyond) + ": "
             + std::string(why);
  now_ = token::end;
  at_ = text_.size();
}

/// These are the token names in HCL's own error messages.
std::string_view hcl_reader::to_string(token type) noexcept {
  constexpr std::array<std::string_view, 12> names{
      "EOF",    "IDENT",  "STRING", "HEREDOC", "NUMBER", "BOOL",
      "LBRACE", "RBRACE", "LBRACK", "RBRACK",  "COMMA",  "ASSIGN"};
  return names[static_cast<std::size_t>(type)];
}

/// Skips the comma before an item or element. Returns false if none follows.
bool hcl_reader::begin_entry(token closing, bool needs_comma) {
  if (follows_ && now_ == token::comma)
    scan();
  else if (follows_ && needs_comma && now_ != closing && now_ != token::end)
    fail(begin_, "expected: COMMA | " + std::string(to_string(closing))
                     + " got: " + std::string(to_string(now_)));
  follows_ = true;
  return now_ == closing ? close() : error_.empty();
}

bool hcl_reader::close() {
  if (depth_ == 0)
    return true; // an unmatched brace, which next() rejects
  --depth_;
  scan();
  if (json_ && depth_ == 0 && now_ != token::end)
    fail(begin_, "expected: EOF got: " + std::string(to_string(now_)));
  return false;
}

bool hcl_reader::next(std::vector<std::string>& names) {
  names.clear();
  if (!begin_entry(token::object_end, json_))
    return false;
  if (now_ == token::end) {
    if (depth_ > 0) // Consul counts the end twice
      fail(begin_, 1, "object expected closing RBRACE got: EOF");
    return false;
  }
  const auto begin = begin_;
  auto end = begin;
  while (now_ == token::name || now_ == token::text) {
    names.push_back(std::move(value_));
    end = at_;
    scan();
  }
  if (names.empty())
    fail(begin_, "expected: IDENT | STRING | ASSIGN | LBRACE got: "
                     + std::string(to_string(now_)));
  else if (now_ == token::assign && names.size() == 1)
    scan();
  else if (now_ == token::assign)
    fail(begin_, "nested object expected: LBRACE got: ASSIGN");
  else if (now_ != token::object || json_)
    fail(begin_, "key '" + std::string(text_.substr(begin, end - begin))
                     + "' expected start of object ('{') or assignment ('=')");
  return error_.empty();
}

bool hcl_reader::next_element() {
  if (!begin_entry(token::list_end, true))
    return false;
  if (now_ == token::end)
    fail(begin_, "unexpected token while parsing list: EOF");
  return error_.empty();
}

void hcl_reader::open() {
  if (depth_ == depth_max)
    return fail(begin_, "nested too deeply");
  ++depth_;
  follows_ = false;
  scan();
}

std::optional<std::string> hcl_reader::take_text() {
  if (now_ != token::text && now_ != token::number && now_ != token::heredoc)
    return std::nullopt;
  auto out = std::move(value_);
  scan();
  return out;
}

void hcl_reader::skip() {
  if (at_object()) {
    std::vector<std::string> names;
    for (open(); next(names);)
      skip();
  } else if (at_list()) {
    for (open(); next_element();)
      skip();
  } else if (now_ == token::flag) {
    scan();
  } else if (!take_text()) {
    fail(begin_, "Unknown token: " + line_and_column(text_.substr(0, begin_), 0)
                     + ' ' + std::string(to_string(now_)) + ' '
                     + std::string(text_.substr(begin_, at_ - begin_)));
  }
}

void hcl_reader::scan() {
  value_.clear();
  if (!skip_blank_text())
    return;
  begin_ = at_;
  if (const auto c = peek(); c == '"')
    now_ = scan_text();
  else if (c == '<' && !json_)
    now_ = scan_heredoc();
  else if (is_letter(c) || ascii::is_digit(c) || is_sign(c))
    now_ = scan_word();
  else
    now_ = scan_mark();
}

/// Skips whitespace and comments. Returns false for a malformed comment.
bool hcl_reader::skip_blank_text() {
  for (;;) {
    while (is_blank(peek()))
      ++at_;
    if (json_ || (peek() != '#' && peek() != '/'))
      return true;
    if (peek() == '#' || peek(1) == '/') {
      at_ = std::min(text_.find('\n', at_), text_.size());
    } else if (peek(1) != '*') {
      fail(at_, "expected '/' for comment");
      return false;
    } else if (const auto end = text_.find("*/", at_ + 2); end != text_.npos) {
      at_ = end + 2;
    } else {
      fail(text_.size(), "comment not terminated");
      return false;
    }
  }
}

hcl_reader::token hcl_reader::scan_mark() {
  if (at_ == text_.size())
    return token::end;
  switch (text_[at_++]) {
  case '{':
    return token::object;
  case '}':
    return token::object_end;
  case '[':
    return token::list;
  case ']':
    return token::list_end;
  case ',':
    return token::comma;
  case '=':
    if (!json_)
      return token::assign;
    break;
  case ':':
    if (json_)
      return token::assign;
    break;
  default:
    break;
  }
  fail(begin_, "illegal char");
  return token::end;
}

hcl_reader::token hcl_reader::scan_word() {
  const auto is_number = !is_letter(peek());
  while (is_letter(peek()) || ascii::is_digit(peek()) || is_sign(peek()))
    ++at_;
  value_ = text_.substr(begin_, at_ - begin_);
  if (is_number)
    return token::number;
  if (value_ == "true" || value_ == "false")
    return token::flag;
  if (!json_)
    return token::name;
  if (std::exchange(value_, {}) == "null")
    return token::text;
  fail(begin_, "illegal char");
  return token::end;
}

hcl_reader::token hcl_reader::scan_text() {
  ++at_;
  while (peek() != '"') {
    if (at_ == text_.size() || peek() == '\n') {
      fail(at_, "literal not terminated");
      return token::end;
    }
    if (peek() == '\\')
      take_escape();
    else if (peek() == '$' && peek(1) == '{' && !json_)
      take_interpolation();
    else
      value_ += text_[at_++];
  }
  ++at_;
  return token::text;
}

/// `${…}` is kept verbatim, and quotes in it do not end the string.
void hcl_reader::take_interpolation() {
  value_ += text_[at_++];
  std::size_t braces = 0;
  do {
    const auto c = text_[at_++];
    value_ += c;
    if (c == '{')
      ++braces;
    else if (c == '}')
      --braces;
  } while (braces > 0 && at_ < text_.size());
}

void hcl_reader::take_escape() {
  constexpr std::string_view letters = "abfnrtv\\\"";
  constexpr std::string_view meanings = "\a\b\f\n\r\t\v\\\"";
  const auto begin = at_ + 1;
  const auto c = peek(1);
  at_ = std::min(at_ + 2, text_.size());
  if (const auto found = letters.find(c); found != letters.npos) {
    value_ += meanings[found];
  } else if (c == '/' && json_) {
    value_ += c;
  } else if (c == 'u' || c == 'U') {
    auto code = take_digits(c == 'u' ? 4 : 8, 16);
    if (!code)
      return fail(begin, "illegal char escape");
    // JSON writes code points above U+FFFF as surrogate pairs.
    if (*code >= 0xD800 && *code < 0xDC00 && peek() == '\\' && peek(1) == 'u') {
      const auto before = std::exchange(at_, at_ + 2);
      if (const auto low = take_digits(4, 16);
          low && *low >= 0xDC00 && *low < 0xE000)
        code = 0x10000 + ((*code - 0xD800) << 10) + (*low - 0xDC00);
      else
        at_ = before;
    }
    append_utf8(value_, *code);
  } else {
    at_ = c == 'x' ? at_ : begin;
    const auto byte = c == 'x' ? take_digits(2, 16) : take_digits(3, 8);
    if (!byte || *byte > 0xFF)
      return fail(begin, "illegal char escape");
    value_ += static_cast<char>(*byte);
  }
}

std::optional<char32_t> hcl_reader::take_digits(std::size_t count,
                                                unsigned base) {
  char32_t out = 0;
  for (; count > 0; --count, ++at_) {
    const auto next = digit(peek());
    if (next >= base)
      return std::nullopt;
    out = out * base + next;
  }
  return out;
}

hcl_reader::token hcl_reader::scan_heredoc() {
  if (peek(1) != '<') {
    fail(at_ + 1, "heredoc expected second '<', didn't see it");
    return token::end;
  }
  at_ += peek(2) == '-' ? 3 : 2;
  const auto begin = at_;
  while (is_letter(peek()) || ascii::is_digit(peek()))
    ++at_;
  const auto anchor = text_.substr(begin, at_ - begin);
  if (peek() == '\r')
    ++at_;
  if (anchor.empty() || peek() != '\n') {
    fail(at_, "invalid characters in heredoc anchor");
    return token::end;
  }
  for (++at_;;) {
    const auto end = text_.find('\n', at_);
    if (end == text_.npos) {
      fail(text_.size(), "heredoc not terminated");
      return token::end;
    }
    auto line = text_.substr(at_, end - at_);
    at_ = end + 1;
    while (line.ends_with('\r'))
      line.remove_suffix(1);
    if (line.ends_with(anchor)
        && std::ranges::all_of(line.substr(0, line.size() - anchor.size()),
                               is_blank))
      return token::heredoc;
    value_ += line;
    value_ += '\n';
  }
}

} // namespace muster::consul::acl
