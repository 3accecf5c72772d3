#pragma once

#include <algorithm>
#include <chrono>

#include "actors/core/base/clock.hpp"

namespace muster::remote {

/// Limits the rate of a client's requests, and lowers that of its reads while
/// the remote side struggles. Writes keep their rate, because instances would
/// otherwise expire. Pure.
class request_pacer {
public:
  using pause = std::chrono::microseconds;
  static constexpr pause pause_min{2'000}, pause_max{100'000};
  /// So many requests may follow an idle time without a pause.
  static constexpr int burst = 50;
  static constexpr milliseconds slow_response{1'000};

  /// Returns when the request may be sent.
  steady_time admit(steady_time now, bool is_read) {
    const auto due = take(next_, pause_min, now);
    return is_read ? std::max(due, take(next_read_, read_pause_, now)) : due;
  }

  /// `is_refused` is whether the server has said that it is overloaded.
  void note_response(steady_time now, milliseconds took, bool is_refused) {
    if (!is_refused && took < slow_response) {
      read_pause_ = std::max(pause_min, read_pause_ * 15 / 16);
    } else if (now >= slowed_at_ + slow_response) {
      // Requests that were in flight together report the same trouble.
      slowed_at_ = now;
      read_pause_ = std::min(pause_max, read_pause_ * 4);
    }
  }

  /// It takes more than one slow response.
  bool has_slowed() const { return read_pause_ > 8 * pause_min; }

private:
  using fine_time = std::chrono::time_point<steady_time::clock, pause>;

  static steady_time take(fine_time& next, pause interval, steady_time now) {
    next = std::max<fine_time>(next, now - burst * pause_min) + interval;
    return std::max(now, std::chrono::floor<steady_time::duration>(next));
  }

  fine_time next_, next_read_;
  pause read_pause_ = pause_min;
  steady_time slowed_at_;
};

} // namespace muster::remote
