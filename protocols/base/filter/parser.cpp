#include "protocols/base/filter/parser.hpp"

#include <algorithm>
#include <initializer_list>
#include <optional>
#include <utility>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/utf8.hpp"
#include "protocols/base/filter/literals.hpp"

namespace muster::filter {

namespace {

/// An expected token: a word, or one character of a class.
struct terminal {
  std::string_view text;
  bool is_class = false;

  std::string shown() const {
    return is_class ? std::string(text) : quote(text);
  }
};

constexpr terminal blank{R"([ \t\r\n])", true};
constexpr terminal letter{"[a-zA-Z]", true};
constexpr terminal name_rest{"[a-zA-Z0-9_]", true};
constexpr terminal digit{"[0-9]", true};
constexpr terminal first_digit{"[1-9]", true};
constexpr terminal end_of_text{"EOF", true};

constexpr std::size_t faults_max = 16;

bool is_blank(char c) {
  return c == ' ' || c == '\t' || c == '\r' || c == '\n';
}
bool is_first_digit(char c) {
  return c >= '1' && c <= '9';
}
bool is_name_rest(char c) {
  return ascii::is_alnum(c) || c == '_';
}

/// Formats `line:column (offset)`, counting characters and bytes as Consul
/// does. A line feed is at column 0 of the next line.
std::string place(std::string_view text, std::size_t offset) {
  std::size_t line = 1;
  std::size_t column = 0;
  for (std::size_t at = 0; at <= offset;) {
    if (at < text.size() && text[at] == '\n') {
      ++line;
      column = 0;
    } else {
      ++column;
    }
    at +=
        at < text.size()
            ? std::max<std::size_t>(first_code_point(text.substr(at)).length, 1)
            : 1;
  }
  return std::to_string(line) + ':' + std::to_string(column) + " ("
         + std::to_string(offset) + ')';
}

/// Parses from left to right and never reinterprets a part, so it runs in
/// linear time. A rule that succeeds advances the position. One that fails
/// restores it and records what it expected. Errors report the furthest
/// failure.
class parser {
public:
  explicit parser(std::string_view text) : text_(text) {}

  result<syntax_tree> run() {
    blanks();
    auto root = any();
    const bool whole = root && (blanks(), at_end());
    if (!refusal_.empty())
      return fail(errc::invalid_argument, refusal_);
    if (!faults_.empty())
      return fail(errc::invalid_argument, joined_faults());
    if (!whole)
      return fail(errc::invalid_argument, missed());
    tree_.root = std::move(*root);
    return std::move(tree_);
  }

private:
  using part = std::optional<junction>;

  // -- characters and words

  void miss(terminal wanted) {
    if (at_ < furthest_)
      return;
    if (at_ > furthest_)
      wanted_.clear();
    furthest_ = at_;
    wanted_.push_back(wanted);
  }

  bool at_end() {
    if (at_ == text_.size())
      return true;
    miss(end_of_text);
    return false;
  }

  bool take(terminal wanted, bool (*fits)(char)) {
    if (at_ < text_.size() && fits(text_[at_])) {
      ++at_;
      return true;
    }
    miss(wanted);
    return false;
  }

  bool take(std::string_view word) {
    if (text_.substr(at_).starts_with(word)) {
      at_ += word.size();
      return true;
    }
    miss({word});
    return false;
  }

  /// Consumes all matching characters. Returns whether there was at least one.
  bool some(terminal wanted, bool (*fits)(char)) {
    const auto begin = at_;
    while (take(wanted, fits)) {
    }
    return at_ != begin;
  }

  bool blanks() { return some(blank, is_blank); }

  /// Consumes words, each preceded by whitespace. If a value follows,
  /// whitespace must also follow the last word.
  bool words(std::initializer_list<std::string_view> all, bool value_follows) {
    const auto begin = at_;
    for (const auto word : all)
      if (!blanks() || !take(word)) {
        at_ = begin;
        return false;
      }
    if (value_follows && !blanks()) {
      at_ = begin;
      return false;
    }
    return true;
  }

  /// Records an error that no other parse can avoid.
  void fault(std::size_t offset, std::string_view rule, std::string_view what) {
    if (faults_.size() == faults_max)
      return;
    auto text = place(text_, offset);
    ((((text += ": rule \"") += rule) += "\": ") += what);
    if (std::ranges::find(faults_, text) == faults_.end())
      faults_.push_back(std::move(text));
  }

  // -- selectors and values

  std::optional<std::string> name() {
    const auto begin = at_;
    if (!take(letter, ascii::is_alpha))
      return std::nullopt;
    some(name_rest, is_name_rest);
    return std::string(text_.substr(begin, at_ - begin));
  }

  std::optional<std::string> string() {
    const auto begin = at_;
    if (!take("`") && !take("\""))
      return std::nullopt;
    const char mark = text_[begin];
    const auto end = text_.find(mark, at_);
    if (end == std::string_view::npos) {
      fault(text_.size(), "string", "Unterminated string literal");
      at_ = begin;
      return std::nullopt;
    }
    const auto inner = text_.substr(at_, end - at_);
    at_ = end + 1;
    if (mark == '`') {
      std::string raw(inner);
      std::erase(raw, '\r');
      return raw;
    }
    auto value = unescape(inner);
    if (!value)
      fault(begin, "string", "invalid syntax");
    return value ? std::move(value) : std::string{};
  }

  std::optional<std::string> index() {
    const auto begin = at_;
    if (!take("["))
      return std::nullopt;
    blanks();
    const auto inner = at_;
    auto key = string();
    if (key)
      blanks();
    if (key && take("]"))
      return key;
    fault(key ? at_ : inner, "index",
          key ? "Unclosed index expression" : "Invalid index");
    at_ = begin;
    return std::nullopt;
  }

  std::optional<std::string> next_name() {
    const auto begin = at_;
    if (take(".")) {
      if (auto found = name())
        return found;
      at_ = begin;
    }
    return index();
  }

  std::vector<std::string> selector() {
    std::vector<std::string> names;
    for (auto next = name(); next; next = next_name())
      names.push_back(std::move(*next));
    return names;
  }

  std::optional<std::string> number() {
    const auto begin = at_;
    take("-");
    if (!take("0") && !take(first_digit, is_first_digit)) {
      at_ = begin;
      return std::nullopt;
    }
    if (text_[at_ - 1] != '0')
      some(digit, ascii::is_digit);
    const auto whole = at_;
    if (take(".") && !some(digit, ascii::is_digit))
      at_ = whole;
    const auto end = at_;
    const bool ends = blanks() || at_end() || take(")");
    at_ = end;
    if (ends)
      return std::string(text_.substr(begin, end - begin));
    fault(end, "number", "Invalid number literal");
    at_ = begin;
    return std::nullopt;
  }

  std::optional<std::string> value() {
    if (const auto names = selector(); !names.empty())
      return joined(names);
    if (auto found = number())
      return found;
    return string();
  }

  static std::string joined(const std::vector<std::string>& names) {
    std::string text = names.front();
    for (std::size_t i = 1; i < names.size(); ++i)
      (text += '.') += names[i];
    return text;
  }

  // -- matches

  part add(match found) {
    if (tree_.matches.size() == matches_max) {
      refuse("More than " + std::to_string(matches_max) + " comparisons");
      return std::nullopt;
    }
    tree_.matches.push_back(std::move(found));
    return junction{.match = tree_.matches.size() - 1, .parts = {}};
  }

  /// Consumes an operator that takes a value.
  bool take_operator(match& into) {
    const auto begin = at_;
    for (const auto* const sign : {"==", "!="}) {
      blanks();
      if (take(sign)) {
        blanks();
        into.how = comparison::equal;
        into.negated = *sign == '!';
        return true;
      }
      at_ = begin;
    }
    for (const auto& [word, how] :
         {std::pair{"contains", comparison::in},
          std::pair{"matches", comparison::matches}}) {
      into.how = how;
      into.negated = false;
      if (words({word}, true))
        return true;
      into.negated = true;
      if (words({"not", word}, true))
        return true;
    }
    return false;
  }

  part selector_first(std::vector<std::string> names) {
    const auto begin = at_;
    match found{.selector = std::move(names), .value = {}};
    if (take_operator(found)) {
      if (auto wanted = value()) {
        found.value = std::move(*wanted);
        return add(std::move(found));
      }
      at_ = begin;
    }
    found.how = comparison::empty;
    found.negated = false;
    if (words({"is", "empty"}, false))
      return add(std::move(found));
    found.negated = true;
    if (words({"is", "not", "empty"}, false))
      return add(std::move(found));
    return value_first(joined(found.selector));
  }

  part value_first(std::string value) {
    match found{
        .selector = {}, .how = comparison::in, .value = std::move(value)};
    if (!words({"in"}, true)) {
      found.negated = true;
      if (!words({"not", "in"}, true))
        return std::nullopt;
    }
    const auto behind = at_;
    found.selector = selector();
    if (!found.selector.empty())
      return add(std::move(found));
    fault(behind, "match", "Invalid selector");
    return std::nullopt;
  }

  part one_match() {
    const auto begin = at_;
    part found;
    if (auto names = selector(); !names.empty())
      found = selector_first(std::move(names));
    else if (auto wanted = value())
      found = value_first(std::move(*wanted));
    if (!found)
      at_ = begin;
    return found;
  }

  // -- logical operators

  part group() {
    const auto begin = at_;
    if (!take("("))
      return one_match();
    blanks();
    auto inner = any();
    if (inner) {
      blanks();
      if (take(")"))
        return inner;
      fault(at_, "grouping", "Unmatched parentheses");
    }
    at_ = begin;
    return std::nullopt;
  }

  part one() {
    if (depth_ > depth_max) {
      refuse("Nested more than " + std::to_string(depth_max) + " deep");
      return std::nullopt;
    }
    ++depth_;
    auto found = negation();
    if (!found)
      found = group();
    --depth_;
    return found;
  }

  part negation() {
    const auto begin = at_;
    if (take("not") && blanks())
      if (auto inner = one()) {
        junction none{.is = junction::kind::none, .parts = {}};
        none.parts.push_back(std::move(*inner));
        return none;
      }
    at_ = begin;
    return std::nullopt;
  }

  /// Parses operands separated by `word`. If an operand fails to parse, the
  /// series ends before the preceding word.
  part series(junction::kind is, std::string_view word,
              part (parser::*read)()) {
    auto first = (this->*read)();
    if (!first)
      return first;
    junction all{.is = is, .parts = {}};
    all.parts.push_back(std::move(*first));
    for (auto end = at_;; end = at_) {
      auto next = words({word}, true) ? (this->*read)() : std::nullopt;
      if (!next) {
        at_ = end;
        break;
      }
      all.parts.push_back(std::move(*next));
    }
    if (all.parts.size() > 1)
      return all;
    return std::move(all.parts.front());
  }

  part all() { return series(junction::kind::all, "and", &parser::one); }
  part any() { return series(junction::kind::any, "or", &parser::all); }

  // -- errors

  void refuse(std::string why) {
    if (refusal_.empty())
      refusal_ = std::move(why);
  }

  std::string joined_faults() const {
    std::string text = faults_.front();
    for (std::size_t i = 1; i < faults_.size(); ++i)
      (text += '\n') += faults_[i];
    return text;
  }

  std::string missed() const {
    std::vector<std::string> shown;
    bool end = false;
    for (const auto& wanted : wanted_)
      if (wanted.text == end_of_text.text)
        end = true;
      else
        shown.push_back(wanted.shown());
    std::ranges::sort(shown);
    const auto twice = std::ranges::unique(shown);
    shown.erase(twice.begin(), twice.end());
    if (end)
      shown.emplace_back(end_of_text.text);
    std::string text = place(text_, furthest_)
                       + ": no match found, expected: " + shown.front();
    for (std::size_t i = 1; i < shown.size(); ++i)
      (text += i + 1 == shown.size() ? " or " : ", ") += shown[i];
    return text;
  }

  std::string_view text_;
  std::size_t at_ = 0;
  std::size_t depth_ = 0;
  syntax_tree tree_;
  std::size_t furthest_ = 0;
  std::vector<terminal> wanted_; ///< at the furthest position
  std::vector<std::string> faults_;
  std::string refusal_;
};

} // namespace

result<syntax_tree> parse(std::string_view text) {
  if (text.size() > text_bytes_max)
    return fail(errc::invalid_argument,
                "Longer than " + std::to_string(text_bytes_max) + " bytes");
  if (const auto good = utf8_prefix(text); good != text.size())
    return fail(errc::invalid_argument,
                place(text, good) + ": invalid encoding");
  return parser(text).run();
}

} // namespace muster::filter
