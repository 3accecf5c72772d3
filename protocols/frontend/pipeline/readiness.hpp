#pragma once

#include <span>
#include <string>
#include <utility>

#include "actors/api/node.hpp"
#include "actors/api/readiness.hpp"

/// The readiness rule behind every health route. Any thread.
namespace muster::pipeline {

/// What an API needs, besides a node that has started and is not stopping.
struct readiness_needs {
  /// False if it is useful on a standalone node that cannot write to its disk.
  bool writable_storage = true;
  /// The partitions that must have a leader.
  std::span<const partition_id> leaders = {};
  /// How long an election may take before the node counts as not ready.
  milliseconds election_time{0};
};

/// The usual `election_time`: an election is no reason to send clients away.
inline constexpr milliseconds default_election_time{5'000};

struct readiness {
  /// Why clients should use another node; empty if the node is ready.
  std::string reason = {};
  /// The element of `readiness_needs::leaders` that is the reason, or null.
  const partition_id* leaderless = nullptr;

  bool is_ready() const noexcept { return reason.empty(); }
};

/// The part of `readiness_of` that is about leaders.
inline readiness leaders_of(const api::node& node,
                            const readiness_needs& needs) {
  if (node.facts().standalone)
    return {};
  for (const auto& partition : needs.leaders)
    if (needs.election_time == milliseconds{0}
            ? node.group(partition).leader.value == 0
            : api::leaderless_for(node, partition) >= needs.election_time)
      return {"no contact with a leader", &partition};
  return {};
}

inline readiness readiness_of(const api::node& node,
                              const readiness_needs& needs = {}) {
  const bool tolerates_state = !needs.writable_storage
                               && node.state() == api::node_state::impaired
                               && !api::is_closed(node);
  if (!tolerates_state)
    if (auto reason = api::not_ready_reason(node); !reason.empty())
      return {std::move(reason)};
  return leaders_of(node, needs);
}

/// For load balancers that must keep reads working through an outage. A member
/// that serves although it cannot write has no fitter one to leave them to.
inline bool is_ready_for_reads(const api::node& node) {
  return readiness_of(node, {.writable_storage = node.facts().standalone})
      .is_ready();
}

} // namespace muster::pipeline
