#include "actors/core/model/memquorum/glob.hpp"

#include <algorithm>
#include <optional>

#include "actors/core/base/utf8.hpp"

namespace muster::model::memory {

namespace {

char32_t take(std::string_view& text) {
  const auto one = first_code_point(text);
  text.remove_prefix(std::max<std::size_t>(one.length, 1));
  return one.length == 0 ? U'\uFFFD' : one.value;
}

bool skip(std::string_view& text, char wanted) {
  const bool is_there = text.starts_with(wanted);
  if (is_there)
    text.remove_prefix(1);
  return is_there;
}

char32_t take_literal(std::string_view& text) {
  if (text.size() > 1)
    skip(text, '\\');
  return take(text);
}

} // namespace

glob::glob(std::string_view pattern) {
  std::size_t literals = 0;
  while (!pattern.empty()) {
    if (skip(pattern, '*')) {
      parts_.push_back({.is_star = true});
    } else if (skip(pattern, '?')) {
      parts_.push_back({.is_negated = true});
    } else if (!take_set(pattern)) {
      const auto one = take_literal(pattern);
      if (literals++ == parts_.size())
        append_utf8(prefix_, one);
      parts_.push_back({.ranges = {{one, one}}});
    }
  }
}

bool glob::take_set(std::string_view& pattern) {
  auto rest = pattern;
  if (!skip(rest, '['))
    return false;
  part set{.is_negated = skip(rest, '^') || skip(rest, '!')};
  while (!rest.empty()) {
    if (!set.ranges.empty() && skip(rest, ']')) {
      parts_.push_back(std::move(set));
      pattern = rest;
      return true;
    }
    const auto low = take_literal(rest);
    const bool is_range = rest.size() > 1 && rest[1] != ']' && skip(rest, '-');
    set.ranges.emplace_back(low, is_range ? take_literal(rest) : low);
  }
  return false;
}

bool glob::part::takes(char32_t one) const {
  return is_negated != std::ranges::any_of(ranges, [one](const auto& range) {
           return range.first <= one && one <= range.second;
         });
}

/// Backtracks only to the last star, because it can absorb anything that an
/// earlier star could.
bool glob::matches(std::string_view text, std::size_t& steps) const {
  std::size_t at = 0;
  std::optional<std::size_t> after_star;
  std::string_view star_left;
  while (!text.empty()) {
    const auto* next = at < parts_.size() ? &parts_[at] : nullptr;
    steps += 1 + (next ? next->ranges.size() : 0);
    if (next && next->is_star) {
      after_star = ++at;
      star_left = text;
    } else if (next && next->takes(take(text))) {
      ++at;
    } else if (!after_star) {
      return false;
    } else if (*after_star == parts_.size()) {
      return true;
    } else {
      take(star_left);
      text = star_left;
      at = *after_star;
    }
  }
  while (at < parts_.size() && parts_[at].is_star)
    ++at;
  return at == parts_.size();
}

} // namespace muster::model::memory
