#pragma once

#include <mutex>
#include <optional>

#include "actors/core/base/clock.hpp"

namespace muster::runtime {

/// A steady clock that counts only time in which the process could run, so that
/// clients do not expire because it was paused or starved. Like the clock of
/// health checks, it counts at most `checks::active_clock::gap_max` between two
/// calls, so the namespaces actor reads it as `plan_reading` says. It is
/// thread-safe. A gap of `stall_min` or more is a stall.
class serving_clock {
public:
  static constexpr milliseconds stall_min{3'000};

  explicit serving_clock(const clock& time);
  steady_time now();

  /// Returns how soon the clock must be read again. A node on which nothing can
  /// expire need not notice short pauses, and so wakes up less often.
  milliseconds plan_reading(bool can_expire);

  /// How long a stall counts as recent, because the node may still have to
  /// receive messages from that time. Nodes compare their state every 5 s.
  static constexpr milliseconds still_remembered{8'000};
  bool stalled_recently();

private:
  steady_time now_locked();

  const clock& time_;
  std::mutex mutex_;
  steady_time asked_;
  milliseconds lost_{0};
  milliseconds idle_allowance_{0};     ///< is added to `gap_max`
  std::optional<steady_time> went_on_; ///< the end of the last stall
};

} // namespace muster::runtime
