#pragma once

#include <functional>

#include <caf/actor.hpp>
#include <caf/actor_system.hpp>

#include "actors/runtime/cluster/options.hpp"
#include "actors/runtime/peer/peer.hpp"

/// The actor that joins or bootstraps a cluster, and admits other nodes.
namespace muster::runtime {

/// The referenced objects must outlive the actor.
struct joiner_dependencies {
  node_context& context;
  node_handles& handles;
  cluster_options options;
  std::uint32_t partitions = 0;
  std::function<cluster::member_facts()> own_facts;
};

/// The actor responds to `peer_join`. With `cluster.join` or
/// `cluster.bootstrap-expect`, it also probes other nodes until this node has
/// served as a member once. A node that an operator removes later therefore
/// stays out until it is restarted. The caller monitors the actor.
caf::actor spawn_joiner(caf::actor_system& system, joiner_dependencies deps);

} // namespace muster::runtime
