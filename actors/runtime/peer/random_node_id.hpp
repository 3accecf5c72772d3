#pragma once

#include <caf/fwd.hpp>

namespace muster::runtime {

/// Gives the actor system a random network identity. CAF derives its own from
/// the MAC addresses, the root file system and the process ID, which can all be
/// equal in containers. Such nodes would take each other for themselves.
void use_random_node_id(caf::actor_system_config& config);

} // namespace muster::runtime
