#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <string_view>
#include <utility>

#include <boost/asio/awaitable.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>

#include "protocols/base/async/recent_work.hpp"
#include "protocols/base/async/turn_queue.hpp"

namespace muster::common {

/// Runs the tasks of one event loop in the order of a `turn_queue`, and lets
/// the loop poll its sockets in between. Only the loop's thread may use it.
///
/// As a service, it destroys the waiting tasks before their event loop.
class fair_turns final : public boost::asio::execution_context::service {
public:
  using key_type = fair_turns;
  static inline boost::asio::execution_context::id id;

  explicit fair_turns(boost::asio::io_context& loop)
      : service(loop), loop_(loop), probe_(loop), pause_(loop) {}
  static fair_turns& of_loop(boost::asio::io_context& loop) {
    return boost::asio::use_service<fair_turns>(loop);
  }

  /// Counts a request that has arrived, and returns whether it should wait for
  /// a turn. Otherwise the backlog would stay in the sockets, where it cannot
  /// be measured and delays health checks too.
  bool note_arrival() {
    if (++arrivals_ == arrivals_per_probe)
      start_probe();
    return is_late_ || !queue_.is_idle() || is_posted_ || is_saturated();
  }

  void add(turn_owner owner, turn_queue::task work);
  /// Adds work on calls that have been read. It goes before all other tasks and
  /// is never paused, because a pause waits for those calls.
  void add_admitted(turn_owner owner, turn_queue::task work);
  /// The turn lasts until the coroutine next suspends.
  boost::asio::awaitable<turn_delay> wait(turn_owner owner);

  /// Report a call that other threads must finish. No turn begins while `limit`
  /// of them are unfinished, so that the backlog of those threads stays here,
  /// where it is cheap to drop.
  recent_work::ticket begin_call(recent_work::time_point now,
                                 std::size_t limit) noexcept {
    calls_max_ = limit;
    return calls_.begin(now);
  }
  void end_call(recent_work::ticket began) {
    calls_.end(began);
    // A call that begins and ends during a pause says nothing about the others.
    has_progress_ = has_progress_ || calls_.count() < calls_at_pause_;
    if (is_paused_ && !is_saturated())
      post_slice();
  }

private:
  /// An idle loop needs no timer.
  static constexpr std::size_t arrivals_per_probe = 32;

  bool is_saturated() const noexcept { return calls_.count() >= calls_max_; }
  /// Returns null if no task can run.
  turn_queue* next_queue() noexcept;
  void start_probe();
  void pause();
  void post_slice();
  void run_slice();
  void shutdown() override {
    std::exchange(admitted_, {});
    std::exchange(queue_, {});
  }

  boost::asio::io_context& loop_;
  /// Its expiry is reported after the sockets that were ready before it.
  boost::asio::steady_timer probe_;
  /// Ends a pause if its calls are stuck.
  boost::asio::steady_timer pause_;
  turn_queue admitted_;
  turn_queue queue_;
  recent_work calls_;
  std::size_t calls_max_ = std::numeric_limits<std::size_t>::max();
  std::size_t calls_at_pause_ = 0;
  std::size_t arrivals_ = 0; ///< since the last probe
  bool is_late_ = false;
  bool is_posted_ = false;
  bool is_paused_ = false;    ///< `pause_` is running
  bool has_progress_ = false; ///< since `pause_` was started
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

} // namespace muster::common
