#pragma once

#include <algorithm>
#include <utility>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/outage_detector.hpp"

namespace muster::checks {

/// The health check clock: steady time minus process pauses. A paused process
/// receives no heartbeats or responses, so a pause must not count against any
/// target. Pure. Owned by the check runner, and not thread-safe.
class active_clock {
public:
  /// A pause shows only as a gap between two readings. While anything can time
  /// out, the owner therefore reads the clock at least this often.
  static constexpr milliseconds read_every{100};
  /// Any more time between two such readings is a pause.
  static constexpr milliseconds gap_max{250};

  explicit active_clock(steady_time now) : readings_(now) {}

  /// Returns the active time.
  steady_time read(steady_time now) {
    const auto gap = now - readings_.polled_at();
    const bool is_outage = readings_.poll(now);
    if (!is_idle_) {
      paused_ += std::max(gap - gap_max, milliseconds{0});
      had_outage_ = had_outage_ || is_outage;
    }
    is_idle_ = false;
    return now - paused_;
  }

  /// Nothing can time out, so the gap until the next reading is no pause.
  void idle() noexcept { is_idle_ = true; }

  /// The length of all pauses up to the last reading.
  milliseconds paused() const noexcept { return paused_; }

  /// Whether a pause since the last call was so long that clients have given up
  /// on their heartbeats. Their timers must then restart.
  bool take_outage() noexcept { return std::exchange(had_outage_, false); }

  /// Whether a probe may have failed because of a pause and not because of its
  /// target. `paused_before` is `paused()` at the start of the probe.
  bool has_disturbed(milliseconds paused_before,
                     milliseconds timeout) const noexcept {
    return paused_ - paused_before > timeout / 2;
  }

private:
  outage_detector readings_;
  milliseconds paused_{0};
  bool is_idle_ = true;
  bool had_outage_ = false;
};

} // namespace muster::checks
