#include "protocols/base/filter/expression.hpp"

#include <re2/re2.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "actors/core/base/utf8.hpp"
#include "protocols/base/filter/literals.hpp"

namespace muster::filter {

namespace {

/// One part of a selector: a record's field or a map's key. Lists have no step;
/// the rest of the selector applies to each element.
struct step {
  const member* field = nullptr;
  std::string key;
};

/// A match whose field has been resolved.
struct question {
  std::vector<step> path;
  comparison how = comparison::equal;
  bool negated = false;
  std::string text;
  std::int64_t number = 0; ///< `text` converted, for non-text fields
  std::unique_ptr<const RE2> pattern = {};
};

std::unexpected<error> refused(std::string message) {
  return fail(errc::invalid_argument, std::move(message));
}

/// The first `count` names of a selector, as errors show them.
std::string shown(const std::vector<std::string>& selector, std::size_t count) {
  std::string text = selector.front();
  for (std::size_t i = 1; i < count; ++i)
    (text += '.') += selector[i];
  return quote(text);
}

std::string_view name_of(comparison how, bool negated) {
  switch (how) {
  case comparison::equal:
    return negated ? "Not Equal" : "Equal";
  case comparison::in:
    return negated ? "Not In" : "In";
  case comparison::empty:
    return negated ? "Is Not Empty" : "Is Empty";
  case comparison::matches:
    return negated ? "Not Matches" : "Matches";
  }
  return {};
}

bool is_scalar(const type& of) {
  return of.is == kind::text || of.is == kind::number || of.is == kind::boolean;
}

bool allows(const type& of, comparison how) {
  switch (how) {
  case comparison::equal:
    return is_scalar(of);
  case comparison::in:
    return of.is == kind::text || of.is == kind::map
           || (of.is == kind::list && is_scalar(*of.element));
  case comparison::empty:
    return of.is == kind::list || of.is == kind::map;
  case comparison::matches:
    return of.is == kind::text;
  }
  return false;
}

/// Resolves one more name, sets `next` to reach it, and returns its type.
/// Returns nullptr if there is no such name.
const type* descend(const type* from, const std::string& name, step& next) {
  while (from->is == kind::list)
    from = from->element;
  if (from->is == kind::map) {
    next.key = name;
    return from->element;
  }
  const auto field = std::ranges::find(from->members, name, &member::name);
  if (field == from->members.end())
    return nullptr;
  next.field = &*field;
  return field->is;
}

/// Converts the value to the type of the field that it is compared with.
result<void> convert(const match& from, const type& with, question& into) {
  std::string why;
  if (with.is == kind::number) {
    if (const auto number = read_integer(from.value))
      into.number = *number;
    else
      why = "ParseInt: parsing " + quote(from.value) + ": "
            + std::string(number.error());
  } else if (with.is == kind::boolean) {
    if (const auto truth = read_boolean(from.value))
      into.number = *truth ? 1 : 0;
    else
      why = "ParseBool: parsing " + quote(from.value) + ": invalid syntax";
  }
  if (why.empty())
    return {};
  return refused("Failed to coerce value " + quote(from.value)
                 + " for selector " + shown(from.selector, from.selector.size())
                 + ": strconv." + why);
}

/// Returns Consul's wording for an RE2 error.
std::string_view reason(const RE2& pattern) {
  switch (pattern.error_code()) {
  case RE2::ErrorBadEscape:
    return "invalid escape sequence";
  case RE2::ErrorBadCharClass:
    return "invalid character class";
  case RE2::ErrorBadCharRange:
    return "invalid character class range";
  case RE2::ErrorMissingBracket:
    return "missing closing ]";
  case RE2::ErrorMissingParen:
    return "missing closing )";
  case RE2::ErrorTrailingBackslash:
    return "trailing backslash at end of expression";
  case RE2::ErrorUnexpectedParen:
    return "unexpected )";
  case RE2::ErrorRepeatArgument:
    return "missing argument to repetition operator";
  case RE2::ErrorRepeatSize:
    return "invalid repeat count";
  case RE2::ErrorRepeatOp:
    return "invalid nested repetition operator";
  case RE2::ErrorBadPerlOp:
    return "invalid or unsupported Perl syntax";
  case RE2::ErrorBadNamedCapture:
    return "invalid named capture";
  case RE2::ErrorBadUTF8:
    return "invalid UTF-8";
  default:
    return "expression too large";
  }
}

/// Subtracts the pattern's size from the budget that all patterns share.
result<std::unique_ptr<const RE2>> read_pattern(const std::string& text,
                                                int& size_left) {
  RE2::Options options;
  options.set_log_errors(false);
  options.set_max_mem(pattern_bytes_max);
  auto pattern = std::make_unique<const RE2>(text, options);
  std::string why;
  if (!pattern->ok())
    why = std::string(reason(*pattern)) + ": `" + pattern->error_arg() + '`';
  else if (pattern->ProgramSize() > size_left)
    why = "expression too large: `" + text + '`';
  if (!why.empty())
    return refused("Failed to compile regular expression " + quote(text)
                   + ": error parsing regexp: " + to_utf8(why));
  size_left -= pattern->ProgramSize();
  return pattern;
}

result<question> bind(match from, const type& root, int& pattern_size_left) {
  question bound{
      .path = {}, .how = from.how, .negated = from.negated, .text = {}};
  const type* at = &root;
  for (std::size_t i = 0; i < from.selector.size(); ++i) {
    at = descend(at, from.selector[i], bound.path.emplace_back());
    if (!at)
      return refused("Selector " + shown(from.selector, i + 1)
                     + " is not valid");
  }
  if (!allows(*at, from.how))
    return refused("Invalid match operator "
                   + quote(name_of(from.how, from.negated)) + " for selector "
                   + shown(from.selector, from.selector.size()));
  if (from.how == comparison::matches) {
    auto pattern = read_pattern(from.value, pattern_size_left);
    MUSTER_TRY(pattern);
    bound.pattern = std::move(*pattern);
  } else if (from.how != comparison::empty) {
    const auto converted =
        convert(from, at->is == kind::list ? *at->element : *at, bound);
    MUSTER_TRY(converted);
  }
  bound.text = std::move(from.value);
  return bound;
}

// -- evaluation

bool equals(const question& asked, const type& of, const void* value) {
  return of.is == kind::text ? of.text(value) == asked.text
                             : of.number(value) == asked.number;
}

bool contains(const question& asked, const type& of, const void* value) {
  if (of.is == kind::text)
    return of.text(value).find(asked.text) != std::string_view::npos;
  if (of.is == kind::map)
    return of.find(value, asked.text,
                   visitor([](const void*) { return true; }));
  return of.any(value, visitor([&](const void* each) {
                  return equals(asked, *of.element, each);
                }));
}

bool answer(const question& asked, const type& of, const void* value) {
  switch (asked.how) {
  case comparison::equal:
    return equals(asked, of, value);
  case comparison::in:
    return contains(asked, of, value);
  case comparison::empty:
    return of.empty(value);
  case comparison::matches: {
    const auto text = of.text(value);
    return RE2::PartialMatch({text.data(), text.size()}, *asked.pattern);
  }
  }
  return false;
}

/// A missing map key equals nothing, contains nothing and is empty. As in
/// Consul, both `matches` and `not matches` are true for it.
bool answer_for_missing(const question& asked) {
  switch (asked.how) {
  case comparison::equal:
  case comparison::in:
    return asked.negated;
  case comparison::empty:
    return !asked.negated;
  case comparison::matches:
    return true;
  }
  return false;
}

/// A list matches if any element does, even if the comparison is negated.
bool ask(const question& asked, std::size_t depth, const type& of,
         const void* value) {
  if (depth == asked.path.size())
    return answer(asked, of, value) != asked.negated;
  const auto& next = asked.path[depth];
  if (of.is == kind::list)
    return of.any(value, visitor([&](const void* each) {
                    return ask(asked, depth, *of.element, each);
                  }));
  if (of.is == kind::record)
    return next.field->read(value, visitor([&](const void* field) {
                              return ask(asked, depth + 1, *next.field->is,
                                         field);
                            }));
  bool found = false;
  const bool yes = of.find(value, next.key, visitor([&](const void* element) {
                             found = true;
                             return ask(asked, depth + 1, *of.element, element);
                           }));
  return found ? yes : answer_for_missing(asked);
}

} // namespace

class program {
public:
  program(const type& of, std::vector<question> questions, junction root)
      : of_(of), questions_(std::move(questions)), root_(std::move(root)) {}

  bool holds(const void* value) const { return holds(root_, value); }

private:
  bool holds(const junction& at, const void* value) const {
    const auto part_holds = [&](const junction& part) {
      return holds(part, value);
    };
    switch (at.is) {
    case junction::kind::match:
      return ask(questions_[at.match], 0, of_, value);
    case junction::kind::all:
      return std::ranges::all_of(at.parts, part_holds);
    case junction::kind::any:
      return std::ranges::any_of(at.parts, part_holds);
    case junction::kind::none:
      return std::ranges::none_of(at.parts, part_holds);
    }
    return false;
  }

  const type& of_; ///< constant data
  std::vector<question> questions_;
  junction root_;
};

result<std::shared_ptr<const program>> compile(std::string_view text,
                                               const type& of) {
  auto tree = parse(text);
  MUSTER_TRY(tree);
  // Some patterns take long to parse and still compile to a small program.
  constexpr std::size_t pattern_text_max = 16'384;
  std::size_t pattern_text = 0;
  for (const auto& each : tree->matches)
    pattern_text += each.how == comparison::matches ? each.value.size() : 0;
  if (pattern_text > pattern_text_max)
    return refused("Failed to compile regular expressions: expression too "
                   "large: longer than "
                   + std::to_string(pattern_text_max) + " bytes together");
  std::vector<question> questions;
  questions.reserve(tree->matches.size());
  int pattern_size_left = pattern_size_max;
  for (auto& each : tree->matches) {
    auto bound = bind(std::move(each), of, pattern_size_left);
    MUSTER_TRY(bound);
    questions.push_back(std::move(*bound));
  }
  return std::make_shared<const program>(of, std::move(questions),
                                         std::move(tree->root));
}

bool holds(const program& it, const void* value) {
  return it.holds(value);
}

} // namespace muster::filter
