#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>

#include "actors/core/base/clock.hpp"

namespace muster::common {

/// How long a task has waited for its turn on an event loop.
struct turn_delay {
  std::chrono::steady_clock::duration waited{};
  /// How long its caller has had tasks waiting, without a break.
  std::chrono::steady_clock::duration backlog{};
};

/// The thresholds at which a server thread queues or refuses requests.
struct overload_rules {
  /// gRPC calls are queued beyond this many in progress.
  std::size_t calls = 1'000;
  /// The smallest share of a connection, so that a few slow writes do not block
  /// its reads, and the calls of one read need no second turn.
  std::size_t connection_calls = 64;
  /// A client is overloaded once it has had requests queued for this long.
  milliseconds after{4'000};
  /// Its calls that have waited this long are then refused.
  milliseconds max_wait{1'000};
  /// A turn may wait this much longer than a call, because it also reads the
  /// calls that have arrived meanwhile.
  milliseconds turn_margin{1'000};
  /// How often handlers learn of unread input. They must not take a client for
  /// dead because the server does not read what it sends.
  milliseconds unread_input_notice{10'000};

  /// No turn begins while a thread has this many unfinished calls. One
  /// connection can have 1,000, which must not be enough to pause the others.
  constexpr std::size_t unfinished_max() const noexcept {
    return 2 * std::max<std::size_t>(calls, 1'000);
  }
  constexpr bool is_excess_call(const turn_delay& delay) const noexcept {
    return delay.backlog >= after && delay.waited >= max_wait;
  }
  constexpr bool is_excess(const turn_delay& delay) const noexcept {
    return is_excess_call({delay.waited - turn_margin, delay.backlog});
  }
};

/// The error text for a request that is refused.
inline constexpr auto overload_text = "the server is overloaded; retry later";

} // namespace muster::common
