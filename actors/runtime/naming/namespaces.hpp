#pragma once

#include <caf/fwd.hpp>

#include "actors/api/actors.hpp"

namespace muster::runtime {

struct node_context;

/// Starts the parent actor of all namespaces. It first opens the stored ones,
/// and requests wait for that. If it dies, its namespaces, services and groups
/// die too, and its successor takes over from the slots in `node.services`. The
/// caller monitors and restarts it.
api::namespaces_actor spawn_namespaces(caf::actor_system& system,
                                       node_context& node);

} // namespace muster::runtime
