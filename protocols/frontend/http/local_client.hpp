#pragma once

#include <cstddef>
#include <memory>
#include <stop_token>
#include <utility>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "protocols/base/http/http_types.hpp"

namespace muster::common {
class io_pool;
} // namespace muster::common

namespace muster::http {

class worker;

/// Sends requests to a server of this process without a socket. They pass the
/// same limits and checks as those of its connections, and appear in the same
/// logs, spans and metrics. It may outlive the server, but not the pool.
class local_client {
public:
  struct options {
    /// After this time, or a stop, a held request ends as if its client left.
    milliseconds timeout;
    std::stop_token stop;
    std::size_t response_bytes_max;
  };

  /// See `server::make_local_client`.
  local_client(common::io_pool& pool,
               const std::vector<std::shared_ptr<worker>>& workers,
               std::stop_token draining)
      : pool_(&pool), workers_(workers.begin(), workers.end()),
        draining_(std::move(draining)) {}

  /// Call it on a thread of the server's pool. `message` needs its method,
  /// target and `peer_ip`, which the server trusts. A streamed body is
  /// collected. Fails if the server has stopped or the body is too large.
  asio::awaitable<result<response>> send(request message,
                                         const options& limits) const;

private:
  std::shared_ptr<worker> worker_of_this_thread() const;

  common::io_pool* pool_;
  std::vector<std::weak_ptr<worker>> workers_; ///< by thread
  std::stop_token draining_;
};

} // namespace muster::http
