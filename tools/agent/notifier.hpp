#pragma once

#include <chrono>
#include <list>
#include <utility>

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "actors/core/base/clock.hpp"

namespace muster::agent {

namespace asio = boost::asio;
using asio::awaitable;

/// A completion token that returns errors instead of throwing them.
inline constexpr auto with_errors = asio::as_tuple(asio::use_awaitable);

/// The deadline of a loop that has nothing to do until it is notified.
inline constexpr milliseconds idle_wait{3'600'000};

inline steady_time steady_now() {
  return system_clock().steady();
}

/// A condition variable for the coroutines of one thread.
class notifier {
public:
  void notify_all() {
    for (auto* timer : waiting_)
      timer->cancel();
  }

  /// Returns at the deadline or at the next notification.
  awaitable<void> wait_until(steady_time deadline) {
    asio::steady_timer timer(co_await asio::this_coro::executor, deadline);
    const auto place = waiting_.insert(waiting_.end(), &timer);
    co_await timer.async_wait(with_errors);
    waiting_.erase(place);
  }

  /// Returns whether `is_met` became true before the deadline.
  template <class Condition>
  awaitable<bool> wait_until(steady_time deadline, Condition is_met) {
    while (!is_met() && steady_now() < deadline)
      co_await wait_until(deadline);
    co_return is_met();
  }

private:
  std::list<asio::steady_timer*> waiting_;
};

inline awaitable<void> pause_for(milliseconds delay) {
  asio::steady_timer timer(co_await asio::this_coro::executor, delay);
  co_await timer.async_wait(with_errors);
}

/// Runs a coroutine beside the caller. An exception is logged, and ends only
/// that coroutine.
void spawn(const asio::any_io_executor& executor, awaitable<void> work);
/// For the loops that the agent cannot do without. An exception ends the
/// process, so that its supervisor restarts it.
void spawn_vital(const asio::any_io_executor& executor, awaitable<void> work);

} // namespace muster::agent
