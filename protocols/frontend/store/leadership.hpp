#pragma once

#include <vector>

#include "protocols/frontend/store/node_calls.hpp"

namespace muster::common {

struct leadership_transfer {
  /// The members that may lead afterwards; at least one.
  std::vector<api::member> candidates;
  steady_time deadline;
  /// Returned if none of them leads by then, or if this node stops serving. The
  /// transfer may still complete.
  error timeout;
  /// The wait before trying the next candidate. 0 tries only the first, once.
  milliseconds retry_after{0};
};

/// Asks the leader of partition 0 to transfer its leadership, and returns the
/// new leader once this node knows it. On a thread with an actor bridge.
awaitable<result<node_id>> transfer_leadership(call_scope by,
                                               leadership_transfer requested);

} // namespace muster::common
