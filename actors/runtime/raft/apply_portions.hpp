#pragma once

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <type_traits>

#include "actors/runtime/raft/state_worker.hpp"

namespace muster::runtime {

/// A new replica can have seconds of work. It is applied in portions of this
/// many entries, so that the worker's other partitions keep serving.
inline constexpr std::uint64_t backlog_portion = 128;

/// Removes the part up to `last` from the work, and returns it.
inline apply_work take_front(apply_work& work, log_index last) {
  const auto take = [last](auto& all, auto index_of) {
    const auto end = std::ranges::upper_bound(all, last, {}, index_of);
    std::decay_t<decltype(all)> front(std::make_move_iterator(all.begin()),
                                      std::make_move_iterator(end));
    all.erase(all.begin(), end);
    return front;
  };
  return {work.partition, last, take(work.entries, &raft::entry::index),
          take(work.waiting, [](const auto& w) { return w.at.index; }),
          work.own_client};
}

} // namespace muster::runtime
