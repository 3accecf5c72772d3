#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <stop_token>
#include <string_view>

#include <boost/asio/thread_pool.hpp>

#include "protocols/common/limits/limits.hpp"
#include "protocols/common/requests/route.hpp"
#include "protocols/consul/v1/base/door.hpp"
#include "protocols/probing/networks.hpp"

namespace muster::consul {

using log_listener =
    std::function<void(std::string_view level, std::string_view text)>;

/// What the requests of Consul's port share.
struct http_parts : common::product_parts {
  std::shared_ptr<const v1::door> door;
  /// Refuses requests without a valid token, whatever the anonymous token and
  /// the default token allow.
  bool requires_token = false;
  /// Whose `X-Forwarded-For` names the caller.
  probing::networks proxies;
  /// Gives the lines of the node's log to a listener, for as long as that
  /// lives.
  std::function<void(std::weak_ptr<const log_listener>)> listen_to_log;

  /// For what blocks. Beyond the permits it is refused.
  mutable boost::asio::thread_pool workers{4};
  mutable common::permits work_permits{64};
  /// Cancels the downloads of auth methods.
  std::stop_source downloads;
  /// An import or export holds all of its data in memory.
  mutable common::permits transfer_permits{4};
  /// The catalog was seen to have this node.
  mutable std::atomic<bool> is_announced{false};
  std::atomic<bool> stops{false};
};

} // namespace muster::consul
