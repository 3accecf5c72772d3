#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>

#include "actors/core/base/ids.hpp"
#include "actors/core/cluster/partition_view.hpp"

namespace muster::cluster {

/// How far a node without a replica has followed a partition's change feed
/// without a gap. Every copy that was cached during this run of the feed, and
/// has not been evicted, is current up to that index. The partition's proxy
/// writes it, and any thread reads it.
class feed_position {
public:
  feed_position(const partition_view& view, log_index start)
      : view_(view), index_(start.value) {}

  log_index index() const noexcept { return log_index{index_.load()}; }

  /// The copies of everything that changed up to `to` must be evicted first.
  void advance(log_index to) noexcept {
    index_ = std::max(index_.load(), to.value);
  }
  /// Changes may be missed from now on, so no copy of this run is served again.
  void end() noexcept { has_ended_ = true; }

  /// Whether a copy that was read at `read_at` is at least as new as everything
  /// that this node has returned, acknowledged or announced.
  bool is_current(log_index read_at) const noexcept {
    // In this order: the floor is raised before the local tables are hidden.
    if (has_ended_ || view_.is_here())
      return false;
    return view_.floor() <= std::max(index(), read_at);
  }

private:
  const partition_view& view_;
  std::atomic<std::uint64_t> index_;
  std::atomic<bool> has_ended_{false};
};

} // namespace muster::cluster
