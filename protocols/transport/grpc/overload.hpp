#pragma once

#include <chrono>
#include <cstddef>

#include "actors/core/base/clock.hpp"

namespace muster::rpc {

/// The thresholds at which a gRPC server thread queues or refuses unary calls.
struct overload_rules {
  /// Calls are queued beyond this many in progress, or started in one iteration
  /// of the event loop.
  std::size_t calls = 1'000;
  /// The smallest share of a connection, so that a few slow writes do not block
  /// its reads.
  std::size_t connection_calls = 8;
  /// A connection is overloaded once it has had calls queued for this long.
  milliseconds after{4'000};
  /// Its calls that have waited this long are then refused.
  milliseconds max_wait{1'000};
};

/// The error text for a call that is refused.
inline constexpr auto overload_text = "the server is overloaded; retry later";

} // namespace muster::rpc
