#pragma once

#include <algorithm>
#include <chrono>

namespace muster::common {

/// Measures how long work has waited in a queue, without pauses.
///
/// An overloaded thread uses its queue all the time. A longer gap means that
/// the process was paused, or that its work is waiting for an election.
class running_clock {
public:
  using time_point = std::chrono::steady_clock::time_point;
  using duration = time_point::duration;

  void advance(time_point now) noexcept {
    if (now <= last_seen_)
      return;
    elapsed_ += std::min<duration>(now - last_seen_, longest_counted_gap);
    last_seen_ = now;
  }
  duration elapsed() const noexcept { return elapsed_; }

private:
  static constexpr std::chrono::milliseconds longest_counted_gap{200};

  duration elapsed_{};
  time_point last_seen_{};
};

} // namespace muster::common
