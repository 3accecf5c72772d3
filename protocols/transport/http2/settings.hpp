#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string_view>

#include "actors/core/base/clock.hpp"
#include "protocols/base/limits/overload.hpp"
#include "protocols/transport/net/sockets.hpp"

namespace muster::common {
class send_budget;
} // namespace muster::common

namespace muster::http2 {

/// A burst size and a refill rate.
struct rate {
  double burst;
  double per_second;
};

/// A token bucket for a `rate`. The caller supplies the time.
class allowance {
public:
  explicit allowance(const rate& of) : left_(of.burst) {}

  /// Returns false if no token is left.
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

/// The resource limits and timeouts of a connection.
struct session_settings {
  std::uint32_t streams_max = 1'000; ///< concurrent streams
  /// How much a client may send before the server has consumed it.
  std::uint32_t stream_window = 1U << 20U;
  std::uint32_t connection_window = 4U << 20U;
  /// The header size limit, as RFC 9113 counts it. Larger requests are reset.
  std::size_t head_bytes_max = 64U << 10U;
  /// Truncates oversized headers and responds instead (`stream::is_cut`).
  bool truncates_long_headers = false;
  /// The limit for output that is generated before the socket accepts it.
  std::size_t out_bytes_max = 256U << 10U;
  /// For responses that wait for their client; null means no limit.
  std::shared_ptr<common::send_budget> send_budget;

  /// The time from the first byte until the client acknowledges our settings.
  milliseconds start_timeout{10'000};
  /// The time from the first to the last byte of a request's headers.
  milliseconds head_timeout{10'000};
  /// A connection without a request for this long is closed; 0 disables that.
  milliseconds idle_timeout{0};
  /// When input that waits for a turn is late, and who learns of it.
  common::overload_rules overload;
  /// Called for each late request that is reset without being handled.
  std::function<void(std::string_view peer)> on_dropped;
  /// A socket that accepts no data for this long is closed.
  milliseconds write_timeout{30'000};
  /// The client is pinged after this much silence, and must then send something
  /// within `ping_timeout`.
  milliseconds ping_every{2 * 60 * 60 * 1000};
  milliseconds ping_timeout{20'000};
  /// A client that pings more often without receiving responses in between is
  /// disconnected with an error. 0 means no limit.
  milliseconds client_ping_min{0};

  /// Limits stream resets by either side. It allows for a burst of calls that
  /// all exceed their deadlines, which is not an attack.
  rate resets{5'000, 500};
  /// Limits control frames, such as pings and settings. Each response refills
  /// the allowance, because some clients ping after every response.
  rate control_frames{5'000, 500};
};

} // namespace muster::http2
