#pragma once

#include <functional>
#include <optional>

#include "tools/agent/catalog_sync.hpp"
#include "tools/agent/http_server.hpp"
#include "tools/agent/token_cache.hpp"

namespace muster::agent {

/// What the routes ask of the process.
struct process_controls {
  std::function<result<void>()> reload;
  /// Removes the node at once, and then stops the agent.
  std::function<void()> leave;
  /// Applies a new token of the agent itself.
  std::function<void()> reconnect;
  /// Lets the checks follow a change of the host's catalog.
  std::function<void()> wake_checks;
  /// Empty if the members are reached without TLS.
  std::function<std::optional<outbound::tls_options>()> member_tls;
};

/// Consul's HTTP API on the host. The routes about the host's own services and
/// checks are served from its catalog, also while the cluster is down. All
/// others are passed on.
class agent_api {
public:
  agent_api(host_state& host, cluster_link& link, catalog_sync& sync,
            process_controls process)
      : host_(host), link_(link), sync_(sync), process_(std::move(process)),
        tokens_(host, link) {}

  awaitable<v1::reply> handle(http_request& request);

private:
  awaitable<v1::reply> serve_locally(const http_request& request,
                                     const v1::endpoint& route,
                                     std::string_view name);
  awaitable<v1::reply> serve_registrations(const http_request& request,
                                           const v1::endpoint& route,
                                           v1::call& c);
  /// The routes about the agent itself.
  v1::reply serve_own_route(const v1::endpoint& route, v1::call& c);
  v1::reply describe_self(const v1::call& c) const;
  v1::reply describe_metrics(const v1::call& c) const;
  v1::reply set_token(const v1::call& c);

  host_state& host_;
  cluster_link& link_;
  catalog_sync& sync_;
  const process_controls process_;
  token_cache tokens_;
};

} // namespace muster::agent
