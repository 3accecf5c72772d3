#pragma once

#include <functional>
#include <memory>
#include <stop_token>
#include <string>
#include <utility>
#include <vector>

#include <boost/asio/awaitable.hpp>

#include "actors/core/base/atomic_ptr.hpp"
#include "actors/core/base/clock.hpp"
#include "actors/core/base/result.hpp"
#include "actors/core/base/trace_context.hpp"
#include "actors/core/catalog/remote.hpp"

namespace muster::common {

/// An HTTP request for another datacenter, or its response.
struct forwarded_message {
  std::string method = {};
  std::string target = {};
  unsigned status = 0;
  std::vector<std::pair<std::string, std::string>> headers = {};
  std::string body = {};
  milliseconds timeout = {};
  /// The peer of the client's connection, never an address that it has stated.
  std::string client_ip = {};
  trace_context trace = {};
};

/// Forwards HTTP requests between linked datacenters, for APIs whose clients
/// can name a datacenter. The functions are set while the modules start, and
/// stay null if their module is disabled. Any thread.
struct datacenters {
  using call = std::function<boost::asio::awaitable<result<forwarded_message>>(
      std::string datacenter, forwarded_message request, std::stop_token stop)>;

  /// Null until there is a link.
  atomic_ptr<std::shared_ptr<const catalog::remote_list>> linked;
  /// Sends a request to that datacenter.
  call forward;
  /// Responds to a request from that datacenter.
  call serve;
};

} // namespace muster::common
