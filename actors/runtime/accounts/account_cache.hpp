#pragma once

#include <caf/fwd.hpp>

#include "actors/api/accounts.hpp"

namespace muster::runtime {

struct node_context;

/// Spawns the actor that reads the account tables and keeps
/// `node.account_snapshot` up to date. A predecessor's snapshot stays in place
/// until the tables have been read. The caller monitors the actor and restarts
/// it.
api::account_cache_actor spawn_account_cache(caf::actor_system& system,
                                             node_context& node);

} // namespace muster::runtime
