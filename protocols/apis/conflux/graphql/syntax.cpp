#include "protocols/apis/conflux/graphql/syntax.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/utf8.hpp"
#include "protocols/base/text/json_out.hpp"

namespace muster::conflux::graphql {

namespace {

constexpr std::string_view byte_order_mark = "\xEF\xBB\xBF";
constexpr std::string_view block_quote = R"(""")";
constexpr auto none = std::string_view::npos;

using ascii::is_digit;

bool begins_name(char c) {
  return c == '_' || ascii::is_alpha(c);
}

/// Removes the common indentation, and blank lines at both ends.
std::string block_value(std::string_view raw) {
  std::string out;
  auto shared = none;
  for (auto at = raw.find('\n'); at != none; at = raw.find('\n', at + 1)) {
    const auto first = raw.find_first_not_of(" \t", at + 1);
    if (first != none && raw[first] != '\n')
      shared = std::min(shared, first - at - 1);
  }
  for (std::size_t at = 0; at <= raw.size();) {
    const auto end = std::min(raw.find('\n', at), raw.size());
    const auto line = raw.substr(at, end - at);
    out.append(line.substr(at == 0 ? 0 : std::min(shared, line.size())));
    out += '\n';
    at = end + 1;
  }
  const auto first = out.find_first_not_of(" \t\n");
  if (first == none)
    return {};
  out.erase(out.find('\n', out.find_last_not_of(" \t\n")));
  const auto before = out.rfind('\n', first);
  return before == none ? out : out.substr(before + 1);
}

struct token {
  enum class kind : std::uint8_t { end, mark, name, integer, real, text };
  kind is = kind::end;
  std::string text;
  position at;
};

/// After the first error it reports the end of input, so that parsing stops.
class lexer {
public:
  explicit lexer(std::string_view text) : rest_(text) {
    if (!is_utf8(text))
      refuse("the query is not UTF-8");
    take();
  }

  const token& now() const { return now_; }
  const std::optional<fault>& failure() const { return failure_; }

  void refuse(std::string why) {
    if (!failure_)
      failure_ = fault{"Syntax Error: " + std::move(why), now_.at};
    rest_ = {};
    now_.is = token::kind::end;
  }

  /// Advances, and returns the text of the previous token.
  std::string take() {
    auto before = std::exchange(now_.text, {});
    skip_ignored();
    now_.at = here_;
    now_.is = token::kind::end;
    if (++count_ > tokens_max)
      refuse("more than " + std::to_string(tokens_max) + " tokens");
    if (!rest_.empty())
      read_token();
    return before;
  }

private:
  char peek() const { return rest_.empty() ? '\0' : rest_.front(); }

  /// Consumes one byte. Every line ending is returned as '\n'.
  char next() {
    if (rest_.empty())
      return '\0';
    const char c = rest_.front();
    rest_.remove_prefix(rest_.starts_with("\r\n") ? 2 : 1);
    if (c == '\n' || c == '\r') {
      here_ = {here_.line + 1, 1};
      return '\n';
    }
    if ((static_cast<unsigned char>(c) & 0xC0U) != 0x80U)
      ++here_.column;
    return c;
  }

  bool skip(std::string_view word) {
    if (!rest_.starts_with(word))
      return false;
    for (auto left = word.size(); left != 0; --left)
      next();
    return true;
  }

  bool keep(std::string_view any_of) {
    if (rest_.empty() || !any_of.contains(peek()))
      return false;
    now_.text += next();
    return true;
  }

  void skip_ignored() {
    while (!rest_.empty()) {
      if (peek() == '#') {
        while (!rest_.empty() && next() != '\n') {
        }
      } else if (std::string_view(" \t,\r\n").contains(peek())) {
        next();
      } else if (!skip(byte_order_mark)) {
        return;
      }
    }
  }

  void read_token() {
    now_.is = token::kind::mark;
    if (keep("!$&():=@[]{|}"))
      return;
    if (skip("...")) {
      now_.text = "...";
    } else if (begins_name(peek())) {
      now_.is = token::kind::name;
      while (begins_name(peek()) || is_digit(peek()))
        now_.text += next();
    } else if (peek() == '-' || is_digit(peek())) {
      read_number();
    } else if (skip(block_quote)) {
      read_block();
    } else if (skip("\"")) {
      read_text();
    } else {
      std::string why = "unexpected character ";
      common::append_json_string(
          why, rest_.substr(0, first_code_point(rest_).length));
      refuse(std::move(why));
    }
  }

  bool keep_digits() {
    const auto before = now_.text.size();
    while (is_digit(peek()))
      now_.text += next();
    return now_.text.size() != before;
  }

  void read_number() {
    now_.is = token::kind::integer;
    keep("-");
    bool is_good = keep("0") || keep_digits();
    if (is_good && keep(".")) {
      now_.is = token::kind::real;
      is_good = keep_digits();
    }
    if (is_good && keep("eE")) {
      now_.is = token::kind::real;
      keep("+-");
      is_good = keep_digits();
    }
    if (!is_good || peek() == '.' || is_digit(peek()) || begins_name(peek()))
      refuse("invalid number");
  }

  void read_block() {
    now_.is = token::kind::text;
    while (!skip(block_quote)) {
      if (rest_.empty())
        return refuse("unterminated block string");
      if (skip(R"(\""")"))
        now_.text += block_quote;
      else
        now_.text += next();
    }
    now_.text = block_value(now_.text);
  }

  void read_text() {
    now_.is = token::kind::text;
    while (!skip("\"")) {
      if (rest_.empty() || peek() == '\n' || peek() == '\r')
        return refuse("unterminated string");
      if (!skip("\\"))
        now_.text += next();
      else if (!read_escape())
        return refuse("invalid escape sequence in a string");
    }
  }

  std::optional<std::uint32_t> read_hex(std::size_t count) {
    const auto digits = rest_.substr(0, count);
    const auto* end = digits.data() + digits.size();
    std::uint32_t code = 0;
    const auto read = std::from_chars(digits.data(), end, code, 16);
    if (digits.size() != count || read.ec != std::errc{} || read.ptr != end)
      return std::nullopt;
    skip(digits);
    return code;
  }

  bool read_escape() {
    constexpr std::string_view written = R"("\/bfnrt)";
    constexpr std::string_view meant = "\"\\/\b\f\n\r\t";
    const char c = next();
    if (const auto at = written.find(c); at != none) {
      now_.text += meant[at];
      return true;
    }
    if (c != 'u')
      return false;
    const bool has_braces = skip("{");
    auto code = read_hex(has_braces ? rest_.find('}') : 4);
    if (!code || (has_braces && !skip("}")))
      return false;
    if (!has_braces && *code >> 10U == 0xD800U >> 10U && skip("\\u")) {
      const auto low = read_hex(4);
      if (!low || *low >> 10U != 0xDC00U >> 10U)
        return false;
      code = 0x10000U + ((*code & 0x3FFU) << 10U) + (*low & 0x3FFU);
    }
    append_utf8(now_.text, *code);
    return *code < 0xD800U || (*code > 0xDFFFU && *code <= 0x10FFFFU);
  }

  std::string_view rest_;
  position here_{1, 1};
  token now_;
  std::size_t count_ = 0;
  std::optional<fault> failure_;
};

class parser {
public:
  explicit parser(std::string_view text) : in_(text) {}

  std::expected<document, fault> all(definition (parser::*one)()) {
    document out;
    do
      out.push_back((this->*one)());
    while (!is(token::kind::end));
    if (const auto& failure = in_.failure())
      return std::unexpected(*failure);
    return out;
  }

  definition executable() {
    definition out;
    out.at = in_.now().at;
    if (skip("fragment")) {
      out.keyword = "fragment";
      if (sees("on"))
        expected("a fragment name");
      out.name = name();
      expect("on");
      out.on = name();
    } else if (sees("query") || sees("mutation") || sees("subscription")) {
      out.keyword = in_.take();
      if (is(token::kind::name))
        out.name = name();
      out.members = declarations("(", ")", "$");
    } else if (sees("{")) {
      out.keyword = "query";
    } else {
      expected("query, mutation, fragment or '{'");
    }
    out.directives = directives();
    out.below = selections(1);
    return out;
  }

  definition type_definition() {
    definition out;
    out.description = description();
    out.keyword = name();
    out.name = name();
    if (out.keyword != "enum") {
      out.members = declarations("{", "}", "");
      return out;
    }
    expect("{");
    while (goes_on("}")) {
      auto& value = out.members.emplace_back();
      value.description = description();
      value.name = name();
    }
    return out;
  }

private:
  bool is(token::kind what) const { return in_.now().is == what; }
  bool sees(std::string_view word) const {
    return (is(token::kind::mark) || is(token::kind::name))
           && in_.now().text == word;
  }
  bool skip(std::string_view word) {
    if (!sees(word))
      return false;
    in_.take();
    return true;
  }
  void expected(const std::string& what) {
    constexpr std::size_t shown_max = 40;
    std::string found = "'" + in_.now().text.substr(0, shown_max) + "'";
    if (is(token::kind::end) || is(token::kind::text))
      found = is(token::kind::end) ? "the end of the query" : "a string";
    in_.refuse("expected " + what + ", found " + found);
  }
  void expect(std::string_view word) {
    if (!skip(word))
      expected("'" + std::string(word) + "'");
  }
  bool goes_on(std::string_view closing) {
    if (is(token::kind::end))
      expect(closing);
    return !is(token::kind::end) && !skip(closing);
  }
  bool may_nest(std::size_t depth) {
    if (depth > depth_max)
      in_.refuse("nested deeper than " + std::to_string(depth_max));
    return depth <= depth_max;
  }
  std::string name() {
    if (!is(token::kind::name))
      expected("a name");
    return in_.take();
  }
  std::string description() { return is(token::kind::text) ? in_.take() : ""; }

  literal::kind kind_of_plain_value() {
    if (is(token::kind::integer))
      return literal::kind::integer;
    if (is(token::kind::real))
      return literal::kind::real;
    if (is(token::kind::text))
      return literal::kind::text;
    if (!is(token::kind::name))
      expected("a value");
    if (sees("true") || sees("false"))
      return literal::kind::flag;
    return sees("null") ? literal::kind::null : literal::kind::word;
  }

  literal value(std::size_t depth, bool is_constant) {
    literal out{.at = in_.now().at};
    if (!may_nest(depth))
      return out;
    if (!is_constant && skip("$")) {
      out.is = literal::kind::variable;
      out.text = name();
    } else if (skip("[")) {
      out.is = literal::kind::list;
      while (goes_on("]"))
        out.items.push_back(value(depth + 1, is_constant));
    } else if (skip("{")) {
      out.is = literal::kind::object;
      while (goes_on("}"))
        out.items.push_back(named_value(depth + 1, is_constant));
    } else {
      out.is = kind_of_plain_value();
      out.text = in_.take();
    }
    return out;
  }

  literal named_value(std::size_t depth, bool is_constant) {
    auto called = name();
    expect(":");
    auto out = value(depth, is_constant);
    out.name = std::move(called);
    return out;
  }

  std::vector<literal> arguments() {
    std::vector<literal> out;
    if (skip("("))
      do
        out.push_back(named_value(1, false));
      while (goes_on(")"));
    return out;
  }

  std::vector<directive> directives() {
    std::vector<directive> out;
    for (auto at = in_.now().at; skip("@"); at = in_.now().at) {
      auto called = name();
      out.push_back({std::move(called), arguments(), at});
    }
    return out;
  }

  type_ref type(std::size_t depth) {
    type_ref out;
    if (may_nest(depth) && skip("[")) {
      out = type(depth + 1);
      out.wrappers.insert(0, "[");
      expect("]");
    } else {
      out.name = name();
    }
    if (skip("!"))
      out.wrappers.insert(0, "!");
    return out;
  }

  /// `sign` is the prefix of a variable's name.
  std::vector<declaration> declarations(std::string_view opening,
                                        std::string_view closing,
                                        std::string_view sign) {
    std::vector<declaration> out;
    if (!skip(opening))
      return out;
    do {
      auto& one = out.emplace_back();
      one.at = in_.now().at;
      if (sign.empty())
        one.description = description();
      else
        expect(sign);
      one.name = name();
      if (opening == "{")
        one.arguments = declarations("(", ")", "");
      expect(":");
      one.type = type(1);
      if (skip("="))
        one.fallback = value(1, true);
    } while (goes_on(closing));
    return out;
  }

  selection one_selection(std::size_t depth) {
    selection out;
    out.at = in_.now().at;
    if (!skip("...")) {
      out.key = name();
      out.name = skip(":") ? name() : out.key;
      out.arguments = arguments();
    } else if (is(token::kind::name) && !sees("on")) {
      out.is = selection::kind::spread;
      out.name = name();
    } else {
      out.is = selection::kind::inline_fragment;
      if (skip("on"))
        out.name = name();
    }
    out.directives = directives();
    if (out.is == selection::kind::inline_fragment
        || (out.is == selection::kind::field && sees("{")))
      out.below = selections(depth + 1);
    return out;
  }

  std::vector<selection> selections(std::size_t depth) {
    std::vector<selection> out;
    if (!may_nest(depth))
      return out;
    expect("{");
    do
      out.push_back(one_selection(depth));
    while (goes_on("}"));
    return out;
  }

  lexer in_;
};

} // namespace

std::string spell(const type_ref& type) {
  auto out = type.name;
  for (auto at = type.wrappers.rbegin(); at != type.wrappers.rend(); ++at)
    if (*at == '!')
      out += '!';
    else
      out.insert(0, "[").append("]");
  return out;
}

std::string spell(const literal& value) {
  std::string out;
  if (value.is == literal::kind::text) {
    common::append_json_string(out, value.text);
    return out;
  }
  if (value.is < literal::kind::list)
    return (value.is == literal::kind::variable ? "$" : "") + value.text;
  const bool is_list = value.is == literal::kind::list;
  for (const auto& one : value.items) {
    out.append(out.empty() ? "" : ", ").append(one.name);
    out.append(is_list ? "" : ": ").append(spell(one));
  }
  return is_list ? "[" + out + "]" : "{" + out + "}";
}

std::expected<document, fault> parse_request(std::string_view text) {
  return parser(text).all(&parser::executable);
}

std::expected<document, fault> parse_schema(std::string_view text) {
  return parser(text).all(&parser::type_definition);
}

} // namespace muster::conflux::graphql
