#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string_view>
#include <utility>

#include <boost/asio/awaitable.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>

#include "protocols/base/async/call_window.hpp"
#include "protocols/base/async/turn_queue.hpp"

namespace muster::common {

/// Lets a coroutine stop waiting for its turn. Only its loop's thread may use
/// it.
class turn_exit {
public:
  bool is_waiting() const {
    const auto resume = resume_.lock();
    return resume && *resume;
  }
  /// Resumes the waiting coroutine with `delay`, after the current handler.
  void leave(boost::asio::io_context& loop, turn_delay delay);

private:
  friend class fair_turns;

  std::weak_ptr<turn_queue::task> resume_; ///< the queue owns it
};

/// Runs the tasks of one event loop in the order of a `turn_queue`, and lets
/// the loop poll its sockets in between. Only the loop's thread may use it.
///
/// As a service, it destroys the waiting tasks before their event loop.
class fair_turns final : public boost::asio::execution_context::service {
public:
  using key_type = fair_turns;
  static inline boost::asio::execution_context::id id;

  explicit fair_turns(boost::asio::io_context& loop)
      : service(loop), loop_(loop), probe_(loop), review_(loop) {}
  static fair_turns& of_loop(boost::asio::io_context& loop) {
    return boost::asio::use_service<fair_turns>(loop);
  }

  /// Counts a request that has arrived, and returns whether it should wait for
  /// a turn. Otherwise the backlog would stay in the sockets, where it cannot
  /// be measured and delays health checks too.
  bool note_arrival() {
    if (++arrivals_ == arrivals_per_probe)
      start_probe();
    else if (arrivals_ % arrivals_per_probe == 0)
      check_probe();
    return is_late_ || !queue_.is_idle() || is_posted_ || calls_.is_full();
  }

  void add(turn_owner owner, turn_queue::task work);
  /// Adds work on calls that have been read. It goes before all other tasks and
  /// is never paused, because a pause waits for those calls.
  void add_admitted(turn_owner owner, turn_queue::task work);
  /// The turn lasts until the coroutine next suspends.
  boost::asio::awaitable<turn_delay> wait(turn_owner owner);
  boost::asio::awaitable<turn_delay> wait(turn_owner owner, turn_exit& exit);
  /// Returns how many tasks of the owner's caller are waiting.
  std::size_t backlog_of(turn_owner owner) const {
    return queue_.tasks_of(owner.caller);
  }

  /// Report a call that other threads may have to finish. No turn begins while
  /// the loop's `call_window` is full.
  call_window::ticket begin_call(const overload_rules& rules,
                                 call_window::call_kind kind) {
    calls_.set_fixed_limit(rules.unfinished_max());
    const auto ticket = calls_.begin(kind);
    if (!is_reviewing_ && calls_.needs_reviews())
      start_reviews();
    return ticket;
  }
  void end_call(call_window::ticket began) {
    calls_.end(began);
    if (is_reviewing_)
      post_slice();
  }

private:
  /// An idle loop needs no timer.
  static constexpr std::size_t arrivals_per_probe = 32;

  /// Returns null if no task can run.
  turn_queue* next_queue() noexcept;
  void start_probe();
  void check_probe();
  void start_reviews();
  void review_later();
  void post_slice();
  void run_slice();
  void shutdown() override {
    std::exchange(admitted_, {});
    std::exchange(queue_, {});
  }

  boost::asio::io_context& loop_;
  /// Its expiry is reported after the sockets that were ready before it.
  boost::asio::steady_timer probe_;
  /// Runs whenever `calls_` could be full.
  boost::asio::steady_timer review_;
  turn_queue admitted_;
  turn_queue queue_;
  call_window calls_;
  std::size_t arrivals_ = 0; ///< since the last probe
  bool is_late_ = false;
  bool is_posted_ = false;
  bool is_reviewing_ = false;
};

/// The turns of all event loops since the process started.
struct turn_totals {
  std::uint64_t count = 0;
  std::chrono::microseconds waited{};
};
turn_totals all_turns();

/// Returns the owner of a connection's turns. Addresses are divided into a few
/// groups, which count as callers. With a share each, all addresses of a large
/// fleet would be equally late.
turn_owner turn_owner_of(std::string_view address, const void* connection);
/// Returns the owner of input that may hold a heartbeat, and of TLS handshakes.
/// It is a separate caller, so that it does not wait behind the requests from
/// the same address.
turn_owner input_owner_of(std::string_view address, const void* connection);

} // namespace muster::common
