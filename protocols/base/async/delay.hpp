#pragma once

#include "protocols/base/async/actor_bridge.hpp"

namespace muster::common {

/// Suspends the coroutine until the node's clock reaches `until`. It resumes
/// earlier if the node stops or `client` disconnects.
inline boost::asio::awaitable<void>
delay_until(steady_time until, http::client_link* client = nullptr) {
  const auto timer = actor_bridge::here().open_inbox();
  if (client != nullptr)
    co_await timer->wait(until, *client);
  else
    co_await timer->wait(until);
}

} // namespace muster::common
