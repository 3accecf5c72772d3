#pragma once

#include <memory>

#include <caf/fwd.hpp>

#include "actors/api/actors.hpp"
#include "actors/api/connection.hpp"
#include "actors/api/message_code.hpp"

namespace muster::runtime {

struct node_context;

/// Starts the actor for one client connection. The caller counts connections
/// and monitors the actor, which ends by itself (see connection.hpp). It closes
/// `sink` unless the client ended the connection.
api::connection_actor spawn_connection(caf::actor_system& system,
                                       node_context& node,
                                       api::client_info info,
                                       std::shared_ptr<api::push_sink> sink);

} // namespace muster::runtime
