#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <stop_token>
#include <string_view>

#include <boost/asio/thread_pool.hpp>

#include "protocols/apis/consul/v1/base/context.hpp"
#include "protocols/base/limits/limits.hpp"
#include "protocols/frontend/routing/route.hpp"
#include "protocols/frontend/store/datacenters.hpp"
#include "protocols/outbound/probing/networks.hpp"

namespace muster::frontend {
class watch_group;
} // namespace muster::frontend

namespace muster::consul::checks {
class heartbeat_channel;
} // namespace muster::consul::checks

namespace muster::consul {

using log_listener =
    std::function<void(std::string_view level, std::string_view text)>;

/// The dependencies of all requests to the Consul port.
struct http_dependencies : common::product_dependencies {
  std::shared_ptr<const v1::api_context> api_context;
  /// Refuses requests without a valid token, whatever the anonymous token and
  /// the default token allow.
  bool requires_token = false;
  /// Whether a config's content must have the syntax of its type.
  bool checks_config_types = false;
  /// The proxies whose `X-Forwarded-For` header is trusted.
  probing::networks proxies;
  /// Where the downloads of auth methods may follow a redirect to another host.
  probing::networks redirect_networks;
  /// Sends the node's log lines to a listener until it is destroyed.
  std::function<void(std::weak_ptr<const log_listener>)> listen_to_log;
  /// These two are null without federation.
  std::shared_ptr<const common::datacenters> datacenters;
  std::shared_ptr<frontend::watch_group> watchers;

  /// Null: all heartbeats are logged.
  std::shared_ptr<checks::heartbeat_channel> heartbeats;

  /// The pool for blocking work. Work is rejected when no permit is left.
  mutable boost::asio::thread_pool workers{4};
  mutable common::permits work_permits{64};
  /// Cancels the downloads of auth methods.
  std::stop_source downloads;
  /// An import or export holds all of its data in memory.
  mutable common::permits transfer_permits{4};
  /// Set once this node has been seen in the catalog.
  mutable std::atomic<bool> is_announced{false};
  std::atomic<bool> stops{false};
};

} // namespace muster::consul
