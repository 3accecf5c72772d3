#pragma once

#include <mutex>
#include <optional>

#include "actors/core/base/clock.hpp"

namespace muster::runtime {

/// A steady clock that counts only time in which the process could run. Gaps of
/// `stall_min` or more between calls (SIGSTOP, a suspended machine) are
/// skipped, so that clients do not expire because this process stalled. It is
/// thread-safe. It must be read at least once a second, which the namespaces
/// actor does.
class serving_clock {
public:
  static constexpr milliseconds stall_min{3'000};

  explicit serving_clock(const clock& time);
  steady_time now();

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
  std::optional<steady_time> went_on_; ///< the end of the last stall
};

} // namespace muster::runtime
