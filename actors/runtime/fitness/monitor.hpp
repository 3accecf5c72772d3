#pragma once

#include <functional>

#include <caf/actor_system.hpp>

#include "actors/api/node.hpp"
#include "actors/core/fitness/limits.hpp"
#include "actors/runtime/fitness/cluster_clock.hpp"
#include "actors/runtime/fitness/messages.hpp"

namespace muster::runtime {

struct node_context;
struct node_handles;

/// The referenced objects must outlive the actor.
struct fitness_dependencies {
  node_context& context;
  node_handles& handles;
  cluster_clock& time;
  fitness::limits limits;
  /// Returns the node's state, which is never `lagging`.
  std::function<api::node_state()> state;
};

/// The actor writes `node_handles::fitness`. It never touches the disk or waits
/// for another actor, so it keeps working on a sick node.
fitness_actor spawn_fitness_monitor(caf::actor_system& system,
                                    fitness_dependencies dependencies);

} // namespace muster::runtime
