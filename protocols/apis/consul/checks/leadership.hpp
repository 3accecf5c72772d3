#pragma once

#include <cstdint>

#include "actors/core/base/ids.hpp"

namespace muster::consul::checks {

/// The Raft leader of partition 0, which runs Consul's TTL health checks, as
/// this node knows it. A standalone node is its own leader, in term 0.
struct leadership {
  node_id leader; ///< 0: none is known
  std::uint64_t term = 0;

  bool operator==(const leadership&) const = default;
};

} // namespace muster::consul::checks
