#pragma once

#include <utility>

#include "actors/core/base/clock.hpp"

namespace muster {

/// Detects that a polling loop has not run for a long time, because the process
/// was paused or the loop waited for a stalled majority. Clients could not
/// renew anything meanwhile, so the owner restarts its timers. It does no I/O
/// and is not thread-safe.
class outage_detector {
public:
  /// In an outage this long clients give up, and send their next renewal only
  /// one period later.
  static constexpr milliseconds outage_min{3'000};

  outage_detector() = default;
  explicit outage_detector(steady_time now) : polled_at_(now) {}

  /// Records a poll. True if it ends an outage.
  bool poll(steady_time now) noexcept {
    return now - std::exchange(polled_at_, now) >= outage_min;
  }

  steady_time polled_at() const noexcept { return polled_at_; }

private:
  steady_time polled_at_{};
};

} // namespace muster
