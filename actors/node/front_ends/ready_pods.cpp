#include "actors/node/front_ends/ready_pods.hpp"

#include <algorithm>
#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include <unistd.h>

#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "actors/node/settings/member_list.hpp"
#include "actors/support/resolver/look_up.hpp"

namespace muster {

namespace {
namespace ready_pods {

constexpr milliseconds lookup_timeout{2'000}, poll_interval{20};

/// Polls, because a lookup must not block the I/O thread.
boost::asio::awaitable<result<ip_addresses>> resolve(std::string name) {
  const name_look_up lookup(name);
  boost::asio::steady_timer timer(co_await boost::asio::this_coro::executor);
  const auto deadline = system_clock().steady() + lookup_timeout;
  for (;;) {
    const auto now = system_clock().steady();
    auto found = lookup.wait_until(now);
    if (found || found.error().code != errc::deadline_exceeded
        || now >= deadline)
      co_return found;
    timer.expires_after(poll_interval);
    co_await timer.async_wait(boost::asio::use_awaitable);
  }
}

boost::asio::awaitable<bool> are_others_down(std::string name,
                                             std::vector<std::string> own,
                                             std::size_t others) {
  const auto found = co_await resolve(std::move(name));
  // A node that is cut off often cannot reach the DNS server either.
  if (!found && found.error().code != errc::not_found)
    co_return false;
  auto ready = found.value_or(ip_addresses{});
  std::erase_if(ready, [&own](const std::string& address) {
    return std::ranges::find(own, address) != own.end();
  });
  co_return ready.size() + std::min<std::size_t>(others, 2) <= others;
}

} // namespace ready_pods
} // namespace

admin::outage_check ready_pods_check(const settings& s) {
  for (const auto& [variable, value] : read_environment(environ))
    if (variable == "CONTAINER_READY_PODS" && !value.empty())
      return [name = value, own = own_hosts(s)](std::size_t others) {
        return ready_pods::are_others_down(name, own, others);
      };
  return {};
}

} // namespace muster
