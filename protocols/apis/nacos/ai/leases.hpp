#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/naming/view.hpp"
#include "protocols/frontend/store/node_calls.hpp"

/// Keeps the MCP endpoints of HTTP clients alive. A heartbeat has only a client
/// ID and can arrive at any node, so each endpoint has a lease that is found by
/// that ID. Both are ephemeral instances, which the cluster already replicates,
/// hands over and expires.
///
/// The functions run on a thread with an actor bridge and never throw. Their
/// arguments must stay valid until the call ends.
namespace muster::nacos::ai::leases {

using boost::asio::awaitable;

inline constexpr milliseconds heartbeat_interval{5'000};
inline constexpr milliseconds unhealthy_timeout{15'000};
inline constexpr milliseconds expire_timeout{30'000};
/// Limits the work of one heartbeat.
inline constexpr std::size_t per_client_max = 100;

/// Like a connection, a client has at most one endpoint in each service.
struct lease {
  std::string client_id;
  std::string user;
  std::string space; ///< of the server; the service can be in another one
  std::string server;
  std::string address; ///< `host:port`
  service_key service;
};

/// Returns the client's leases that this node knows.
std::vector<lease> of_client(const api::node& node, std::string_view client_id);

awaitable<result<void>> grant(common::call_scope by, const lease& one,
                              naming::instance endpoint);
/// Returns false if the client has to register the endpoint again.
awaitable<result<bool>> renew(common::call_scope by, const lease& one);
/// Succeeds if there is no such lease.
awaitable<result<void>> revoke(common::call_scope by, const lease& one);

} // namespace muster::nacos::ai::leases
