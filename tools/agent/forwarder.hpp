#pragma once

#include "tools/agent/cluster_link.hpp"
#include "tools/agent/host_state.hpp"
#include "tools/agent/http_server.hpp"

namespace muster::agent {

/// Passes a request on to the Consul API of the current member. If that member
/// is lost, a read is sent to the next one, and so is a write that certainly
/// was not applied. `tls` is set if the members use TLS.
awaitable<v1::reply> forward(http_request& request, const host_state& host,
                             cluster_link& link,
                             std::optional<outbound::tls_options> tls);

} // namespace muster::agent
