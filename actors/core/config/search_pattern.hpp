#pragma once

#include <cstdint>
#include <string_view>

#include "actors/core/access/pattern.hpp"
#include "actors/core/base/ascii.hpp"

namespace muster::config {

/// The fields in which a config search ignores case. A `SEARCH` question has
/// these bits in its `id`, which older members do not read.
namespace ignored_case {
inline constexpr std::uint64_t group = 1U << 0U;
inline constexpr std::uint64_t data_id = 1U << 1U;
/// The tags, the content and the application, which can then have wildcards.
inline constexpr std::uint64_t details = 1U << 2U;
} // namespace ignored_case

/// A pattern that can ignore ASCII case. It can be used on any thread.
class search_pattern {
public:
  search_pattern(std::string_view text, bool has_stars, bool ignores_case)
      : pattern_(ignores_case ? compile(ascii::lower(text), has_stars)
                              : compile(text, has_stars)),
        ignores_case_(ignores_case) {}

  bool matches(std::string_view text) const {
    return ignores_case_ ? pattern_.matches(ascii::lower(text))
                         : pattern_.matches(text);
  }

private:
  static access::pattern compile(std::string_view text, bool has_stars) {
    return has_stars ? access::pattern::glob(text)
                     : access::pattern::exactly(text);
  }

  access::pattern pattern_;
  bool ignores_case_;
};

} // namespace muster::config
