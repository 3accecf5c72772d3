#pragma once

#include <atomic>
#include <chrono>
#include <future>
#include <stop_token>
#include <thread>
#include <utility>

#include "actors/core/model/state_view.hpp"

/// Interrupts blocking calls of SQL client libraries at shutdown or a deadline.
namespace muster::storage::sql {

inline constexpr std::chrono::milliseconds stop_poll_interval{100};

/// Runs `connect` on a thread that is abandoned at `stop`, so it must own
/// everything that it uses.
template <class Connect>
auto connect_until(const std::stop_token& stop, Connect connect) {
  std::packaged_task<decltype(connect())()> attempt(std::move(connect));
  auto made = attempt.get_future();
  std::jthread worker(std::move(attempt));
  while (made.wait_for(stop_poll_interval) != std::future_status::ready)
    if (stop.stop_requested()) {
      worker.detach();
      throw state_error{{errc::cancelled, "the node is shutting down"}};
    }
  return made.get();
}

/// A thread that shuts down a connection's socket at `stop` or at a deadline.
/// The connection owns it.
class watchdog {
public:
  using time_point = std::chrono::steady_clock::time_point;

  /// Throws `state_error`.
  watchdog(int socket, const std::stop_token& stop);

  void expire_at(time_point deadline) { deadline_ = deadline; }
  void relax() { deadline_ = time_point::max(); }

private:
  std::atomic<time_point> deadline_{time_point::max()};
  std::jthread thread_;
};

} // namespace muster::storage::sql
