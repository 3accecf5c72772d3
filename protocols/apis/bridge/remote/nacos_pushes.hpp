#pragma once

#include "protocols/apis/bridge/remote/nacos_client.hpp"
#include "protocols/apis/bridge/rules/nacos_format.hpp"

namespace muster::bridge {

/// Subscribes over gRPC to all of `services`, also to those added later, and
/// reports each push until the connection ends. A push omits disabled instances
/// and may report false health, so only its service is used. `is_complete` says
/// whether Nacos has accepted all subscriptions so far.
async<void> receive_pushes(nacos_client& client,
                           const nacos_format::service_counts& services,
                           change_listener& listener, bool& is_complete);

} // namespace muster::bridge
