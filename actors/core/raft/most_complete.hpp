#pragma once

#include <algorithm>
#include <cstddef>
#include <span>
#include <utility>

#include "actors/core/raft/types.hpp"

namespace muster::raft {

/// How far a stopped member's replica of one partition reaches.
struct replica_extent {
  log_position last;
  log_index applied;
};

/// Returns the index of the most complete replica; the first one wins a tie.
/// `candidates` must not be empty.
///
/// This is Raft's rule for elections, with one addition, because no majority
/// takes part: a replica that lacks an entry which another one has applied
/// never wins. Its entries of a later term cannot have been committed.
inline std::size_t most_complete(std::span<const replica_extent> candidates) {
  const auto committed =
      std::ranges::max(candidates, {}, &replica_extent::applied).applied;
  const auto best =
      std::ranges::max_element(candidates, {}, [&](const replica_extent& each) {
        return std::pair{each.last.index >= committed, each.last};
      });
  return static_cast<std::size_t>(best - candidates.begin());
}

} // namespace muster::raft
