#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "actors/core/base/clock.hpp"

namespace muster::common {

/// Keeps a long loop from delaying the other requests of its event loop:
/// `if (slice.is_over()) co_await slice.yield();`
class time_slice {
public:
  explicit time_slice(const clock& source) : clock_(source) {}

  bool is_over() const { return clock_.steady() >= end_; }

  boost::asio::awaitable<void> yield() {
    const auto executor = co_await boost::asio::this_coro::executor;
    co_await boost::asio::post(executor, boost::asio::use_awaitable);
    end_ = clock_.steady() + length;
  }

private:
  static constexpr milliseconds length{2};

  const clock& clock_;
  steady_time end_ = clock_.steady() + length;
};

} // namespace muster::common
