#pragma once

#include <cstdint>
#include <functional>
#include <optional>

#include <caf/actor.hpp>
#include <caf/actor_system.hpp>

#include "actors/runtime/cluster/options.hpp"
#include "actors/runtime/node/context.hpp"
#include "actors/runtime/node/handles.hpp"

/// Starts the node's own actors and starts them anew when they die.
namespace muster::runtime {

class job_registry;

/// What the supervisor works with. References outlive it.
struct supervisor_parts {
  node_context& context;
  node_handles& handles;
  raft::log_store& logs;
  raft::state_store& tables;
  node_id self;
  std::uint64_t partitions = 0;
  std::optional<cluster_options> cluster;
  /// Of this node, for others to know.
  std::function<cluster::member_facts()> own_facts;
  /// Called once readers and writers here have every partition: from a replica
  /// that has applied what it found, or from another node. With false when the
  /// stores stop; with true once more when the replicas are back.
  std::function<void(bool)> partitions_usable;
  /// Called by any thread, each time distro knows what its peers know.
  std::function<void()> distro_ready;
  job_registry& jobs;
  api::node& node;
};

/// To the supervisor: this stream's actor ends with the node.
struct adopt_connection {
  caf::actor connection;
};

/// To the supervisor: the stores take no writes, and its replicas end; the
/// stores take them again, and the replicas begin with what is on disk.
struct stores_stopped {};
struct stores_back {};

/// What happens on this node goes to its watchers, and to nodes that follow.
/// The references outlive the worker.
state_worker_parts worker_parts(node_context& context, node_handles& handles,
                                raft::log_store& logs,
                                raft::state_store& tables);

/// Spawns all children at once, the log writer and the state workers first. A
/// child that dies is replaced with `backoff`; replicas wait for the actors
/// they lean on. Ends (with its children) on an exit message.
caf::actor spawn_supervisor(caf::actor_system& system, supervisor_parts parts);

} // namespace muster::runtime

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::adopt_connection)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::stores_stopped)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::stores_back)
