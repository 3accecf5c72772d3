#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <iterator>
#include <optional>

#include "actors/core/audit/indexed_table.hpp"

namespace muster::storage {

/// The IDs of the newest audit records, which a search counts instead of the
/// records. They are not stored, because an older version that adds records to
/// the table would not update them. One thread owns the object.
class recent_audit_ids {
public:
  /// Twice what a search scans, so that it also covers a fixed end time while
  /// new records arrive.
  static constexpr std::size_t capacity = 200'000;

  /// Loads an ID that is below all others. Returns whether more are needed.
  bool add_older(std::uint64_t id, bool is_separate) {
    entries_.push_front(entry_of(id, is_separate));
    drop_excess();
    return covered_from_ == 0;
  }

  void add(std::uint64_t id, bool is_separate) {
    if (id < covered_from_)
      return;
    entries_.insert(at_least(id), entry_of(id, is_separate));
    drop_excess();
  }

  /// Removes the IDs below `end` that are in that part of the table.
  void erase_before(std::uint64_t end, bool is_separate) {
    const auto last = at_least(end);
    const auto is_deleted = [is_separate](std::uint64_t entry) {
      return (entry % 2 != 0) == is_separate;
    };
    entries_.erase(std::remove_if(entries_.begin(), last, is_deleted), last);
  }

  /// Whether deletions have left so few IDs that they should be loaded again.
  bool is_depleted() const {
    return covered_from_ != 0 && entries_.size() < capacity / 4 * 3;
  }

  /// Counts at most `limit` IDs from `end`, which is excluded, down to `begin`.
  /// Returns nullopt if the result depends on IDs that are not here.
  std::optional<audit::range_count>
  count(std::uint64_t begin, std::uint64_t end, std::size_t limit) {
    const auto last = at_least(std::max(begin, end));
    const auto found = static_cast<std::size_t>(last - at_least(begin));
    if (found <= limit && begin < covered_from_)
      return std::nullopt;
    audit::range_count out{.records = std::min(found, limit)};
    const auto oldest = last - static_cast<std::ptrdiff_t>(out.records);
    if (out.records != 0)
      out.oldest = *oldest / 2;
    if (found > limit)
      out.next = *std::prev(oldest) / 2;
    return out;
  }

private:
  static std::uint64_t entry_of(std::uint64_t id, bool is_separate) {
    return (id * 2) + (is_separate ? 1U : 0U);
  }

  std::deque<std::uint64_t>::iterator at_least(std::uint64_t id) {
    return std::ranges::lower_bound(
        entries_, id, {}, [](std::uint64_t entry) { return entry / 2; });
  }

  void drop_excess() {
    if (entries_.size() <= capacity)
      return;
    covered_from_ = (entries_.front() / 2) + 1;
    entries_.pop_front();
  }

  std::deque<std::uint64_t> entries_; ///< ascending
  std::uint64_t covered_from_ = 0;    ///< no ID from here on is missing
};

} // namespace muster::storage
