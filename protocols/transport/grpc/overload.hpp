#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>

#include "actors/core/base/clock.hpp"

namespace muster::rpc {

/// A port is overloaded when many calls wait for a long time. Few slow calls
/// mean a slow disk or an election, and many quick ones are only a burst.
struct overload_rules {
  milliseconds delay{300};
  std::size_t calls = 1'000;
  /// How long the port counts as overloaded after such a delay.
  milliseconds hold{2'000};
  /// Meanwhile, each connection may have this many calls and streams open.
  std::size_t connection_calls = 8;
};

/// Decides which calls a port refuses under overload. A connection can have a
/// thousand calls in progress, so without refusals every call would wait until
/// its client has given up. Clients with few calls at a time lose none. It is
/// thread-safe.
class overload_detector {
public:
  using time_point = std::chrono::steady_clock::time_point;

  explicit overload_detector(const overload_rules& rules) : rules_(rules) {}

  /// Reports a call that has waited from `since` to `now`, among `calls`.
  void observe(time_point since, time_point now, std::size_t calls) noexcept {
    if (calls >= rules_.calls && now - since >= rules_.delay)
      until_.store(now + rules_.hold, std::memory_order_relaxed);
  }

  /// `open` counts the calls of a connection, including the new one.
  bool is_excess(std::size_t open, time_point now) const noexcept {
    return open > rules_.connection_calls
           && now < until_.load(std::memory_order_relaxed);
  }

private:
  const overload_rules rules_;
  std::atomic<time_point> until_{time_point::min()};
};

/// The error text for a call that is refused.
inline constexpr auto overload_text = "the server is overloaded; retry later";

} // namespace muster::rpc
