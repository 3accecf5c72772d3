#pragma once

#include <cstdint>
#include <functional>
#include <optional>

#include <caf/actor.hpp>
#include <caf/actor_system.hpp>

#include "actors/runtime/cluster/options.hpp"
#include "actors/runtime/fitness/cluster_clock.hpp"
#include "actors/runtime/node/context.hpp"
#include "actors/runtime/node/handles.hpp"

/// Starts the node's actors and restarts them when they terminate.
namespace muster::runtime {

class job_registry;

/// The supervisor's dependencies. The referenced objects must outlive it.
struct supervisor_parts {
  node_context& context;
  node_handles& handles;
  raft::log_store& logs;
  raft::state_store& tables;
  node_id self;
  std::uint64_t partitions = 0;
  std::optional<cluster_options> cluster;
  /// Returns the facts about this node that are sent to other members.
  std::function<cluster::member_facts()> own_facts;
  /// Called with true once every partition is usable, through a local replica
  /// that has applied its log or through another node. Called with false when
  /// the stores stop, and with true again when the replicas are back.
  std::function<void(bool)> partitions_usable;
  /// Called on any thread whenever Distro has caught up with its peers.
  std::function<void()> distro_ready;
  /// `context.time`, with access to the machine's clock.
  cluster_clock& time;
  /// Returns the node's state without regard to its fitness.
  std::function<api::node_state()> state;
  job_registry& jobs;
  api::node& node;
};

/// Asks the supervisor to terminate this stream's actor when the node stops.
struct adopt_connection {
  caf::actor connection;
};

/// Notify the supervisor that the stores reject writes, which stops the
/// replicas, or accept them again, which restarts the replicas from disk.
struct stores_stopped {};
struct stores_recovered {};

/// Builds a state worker's dependencies, which send this node's events to its
/// watchers and to following nodes. The references must outlive the worker.
state_worker_dependencies worker_parts(node_context& context,
                                       node_handles& handles,
                                       raft::log_store& logs,
                                       raft::state_store& tables);

/// Spawns all children at once, the log writer and the state workers first. A
/// failed child is restarted with `backoff`; replicas wait for the actors that
/// they depend on. An exit message terminates the supervisor and its children.
caf::actor spawn_supervisor(caf::actor_system& system, supervisor_parts deps);

} // namespace muster::runtime

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::adopt_connection)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::stores_stopped)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::stores_recovered)
