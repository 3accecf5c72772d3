#pragma once

#include <caf/actor_system.hpp>

#include "actors/runtime/node/context.hpp"
#include "actors/runtime/node/handles.hpp"

namespace muster::runtime {

/// Asks the cluster to remove this node, and blocks until the node learns that
/// it is no longer a member. Do not call it from an actor.
result<void> leave_cluster(caf::actor_system& system,
                           const node_context& context,
                           const node_handles& handles, milliseconds at_most);

} // namespace muster::runtime
