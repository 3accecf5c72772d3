#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <stop_token>
#include <utility>

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>

#include "actors/core/base/clock.hpp"
#include "protocols/outbound/failure.hpp"

namespace muster::outbound::probes {

/// A health probe's timeout. Calls `interrupt` on the executor when the timeout
/// has passed or `stop` is triggered, and never after its own destruction.
/// Owned by a coroutine on that executor. Private to this library.
class deadline {
public:
  deadline(const boost::asio::any_io_executor& executor, milliseconds timeout,
           const std::stop_token& stop, std::function<void()> interrupt)
      : state_(std::make_shared<state>(state{std::move(interrupt)})),
        timer_(executor, timeout),
        on_stop_(stop, [executor, weak = std::weak_ptr(state_)] {
          boost::asio::post(executor,
                            [weak] { end(weak, failure::kind::cancelled); });
        }) {
    timer_.async_wait([weak = std::weak_ptr(state_)](
                          const boost::system::error_code& /*aborted*/) {
      end(weak, failure::kind::timeout);
    });
  }

  /// `timeout` or `cancelled`, once `interrupt` was called.
  std::optional<failure::kind> ended() const { return state_->ended; }

private:
  struct state {
    std::function<void()> interrupt;
    std::optional<failure::kind> ended = {};
  };

  static void end(const std::weak_ptr<state>& weak, failure::kind why) {
    if (const auto self = weak.lock(); self && !self->ended) {
      self->ended = why;
      self->interrupt();
    }
  }

  std::shared_ptr<state> state_;
  boost::asio::steady_timer timer_;
  std::stop_callback<std::function<void()>> on_stop_;
};

} // namespace muster::outbound::probes
