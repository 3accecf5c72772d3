#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>

#include "actors/core/base/clock.hpp"
#include "protocols/net/sockets.hpp"

namespace muster::common {
class send_budget;
} // namespace muster::common

namespace muster::http2 {

/// So much at once, and so much more every second.
struct rate {
  double burst;
  double per_second;
};

/// What is left of a rate. Takes the time from its caller.
class allowance {
public:
  explicit allowance(const rate& of) : left_(of.burst) {}

  /// False if nothing is left.
  bool take(const rate& of, net::io_time now) {
    const std::chrono::duration<double> since = now - seen_;
    seen_ = now;
    left_ = std::min(of.burst, left_ + since.count() * of.per_second);
    if (left_ < 1)
      return false;
    left_ -= 1;
    return true;
  }
  void renew(const rate& of) { left_ = of.burst; }

private:
  double left_;
  net::io_time seen_{};
};

/// What a connection may take of the server, and how long it is waited for.
struct session_settings {
  std::uint32_t streams_max = 1'000; ///< at a time
  /// How much a client may send before the server has used it.
  std::uint32_t stream_window = 1U << 20U;
  std::uint32_t connection_window = 4U << 20U;
  /// Of a request, as RFC 9113 counts it; the stream is reset above.
  std::size_t head_bytes_max = 64U << 10U;
  /// Longer heads are cut off there instead, and answered (`stream::is_cut`).
  bool answers_long_heads = false;
  /// Made ahead of what the client's socket takes.
  std::size_t out_bytes_max = 256U << 10U;
  /// For responses that wait for their client; null means no limit.
  std::shared_ptr<common::send_budget> send_budget;

  /// From the first byte on, until the client has confirmed our settings.
  milliseconds start_timeout{10'000};
  /// From the first byte of a request's head to its last one.
  milliseconds head_timeout{10'000};
  /// A client without a request for so long is sent away; 0 = it may stay.
  milliseconds idle_timeout{0};
  /// A socket that takes nothing for so long is closed.
  milliseconds write_timeout{30'000};
  /// When nothing comes for so long the client is pinged; it has `ping_timeout`
  /// to send something.
  milliseconds ping_every{2 * 60 * 60 * 1000};
  milliseconds ping_timeout{20'000};
  /// A client that pings more often, without getting answers meanwhile, is told
  /// so and sent away; 0 = as often as it likes.
  milliseconds client_ping_min{0};

  /// Streams that either side resets. A burst of calls that all run into their
  /// deadlines is no attack.
  rate resets{5'000, 500};
  /// Frames that only make work: pings, settings. Renewed by each answer, since
  /// some clients ping after each.
  rate chatter{5'000, 500};
};

} // namespace muster::http2
