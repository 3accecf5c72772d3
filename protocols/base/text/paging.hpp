#pragma once

#include <algorithm>
#include <cstddef>

/// Pagination of lists.
namespace muster::common {

/// Number and size of a page, both at least 1.
struct page {
  std::size_t number = 1;
  std::size_t size = 1;
};

/// Where a page begins and ends within `total` rows.
struct page_range {
  std::size_t begin = 0;
  std::size_t end = 0;
};

inline page_range range_of(const page& p, std::size_t total) noexcept {
  const auto skipped = p.number - 1;
  if (skipped > total / p.size)
    return {total, total};
  const auto begin = std::min(skipped * p.size, total);
  return {begin, begin + std::min(p.size, total - begin)};
}

} // namespace muster::common
