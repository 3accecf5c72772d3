#pragma once

#include <algorithm>
#include <cstddef>
#include <string_view>

namespace muster {

/// Counts the insertions, deletions, replacements and swaps of neighbors that
/// turn one text into the other. Returns `limit + 1` if that exceeds `limit`.
inline std::size_t edit_distance(std::string_view one, std::string_view other,
                                 std::size_t limit) {
  const auto [shorter, longer] = std::minmax({one.size(), other.size()});
  if (longer - shorter > limit)
    return limit + 1;
  while (!one.empty() && !other.empty() && one.front() == other.front()) {
    one.remove_prefix(1);
    other.remove_prefix(1);
  }
  if (one.empty() || other.empty())
    return longer - shorter;
  if (limit == 0)
    return 1;
  // Limits are 1 or 2, so trying each edit is faster than filling a table.
  const auto after = [&](std::size_t of_one, std::size_t of_other) {
    return 1
           + edit_distance(one.substr(of_one), other.substr(of_other),
                           limit - 1);
  };
  const auto least = std::min({after(1, 1), after(1, 0), after(0, 1)});
  const bool is_swap = one.size() > 1 && other.size() > 1 && one[0] == other[1]
                       && one[1] == other[0];
  return is_swap ? std::min(least, after(2, 2)) : least;
}

} // namespace muster
