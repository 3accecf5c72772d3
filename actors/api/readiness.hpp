#pragma once

#include <string>

#include "actors/api/node.hpp"

/// The rule that the readiness routes of all APIs share.
namespace muster::api {

/// Implemented by a node whose readiness depends on more than its `state()`.
class readiness {
public:
  virtual ~readiness() = default;

  /// Tells operators why new clients should not be sent to this node, or
  /// returns "" if its own state is fine. It names no other member and is
  /// thread-safe.
  virtual std::string not_ready_reason() const = 0;
  /// The reason, if the cluster has removed or refuses this node; otherwise "".
  virtual std::string exclusion_reason() const = 0;
  /// How long this node's replica has had no leader. It is 0 if there is one,
  /// or if the node has no replica of the partition. Thread-safe.
  virtual milliseconds leaderless_for(partition_id partition) const = 0;
};

/// What clients are told in the state `lagging`.
inline constexpr const char* lagging_refusal =
    "this node's data is falling behind; retry on another node";

/// Returns "" if the node is ready. APIs that need a leader check that too.
inline std::string not_ready_reason(const node& of) {
  if (const auto* detailed = dynamic_cast<const readiness*>(&of))
    return detailed->not_ready_reason();
  return of.state() == node_state::serving ? "" : "the node is not serving";
}

inline std::string exclusion_reason(const node& of) {
  const auto* detailed = dynamic_cast<const readiness*>(&of);
  return detailed != nullptr ? detailed->exclusion_reason() : std::string();
}

inline milliseconds leaderless_for(const node& of, partition_id partition) {
  const auto* detailed = dynamic_cast<const readiness*>(&of);
  return detailed != nullptr ? detailed->leaderless_for(partition)
                             : milliseconds{0};
}

} // namespace muster::api
