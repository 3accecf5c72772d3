#pragma once

#include <chrono>
#include <cstddef>
#include <vector>

namespace muster::http2 {

/// Estimates when the unread bytes of a socket arrived, from samples of their
/// number. The kernel's timestamps do not tell, because it merges packets.
class input_backlog {
public:
  using time_point = std::chrono::steady_clock::time_point;
  using duration = time_point::duration;

  /// The first bytes have just arrived.
  void begin(time_point now) {
    samples_.assign(1, {now, 0});
    interval_ = first_interval;
  }
  void clear() { samples_ = std::vector<sample>(); }

  /// Samples become rarer while little arrives, so that their cost stays small
  /// compared with that of the input.
  void note(time_point now, std::size_t unread_bytes) {
    const auto is_busy = unread_bytes >= samples_.back().bytes + busy_bytes;
    interval_ = is_busy ? shortest_interval : interval_ * 2;
    samples_.push_back({now, unread_bytes});
  }
  time_point next_sample() const { return samples_.back().time + interval_; }

  /// Assumes an even rate between two samples.
  std::size_t bytes_before(time_point cutoff) const {
    if (cutoff <= samples_.front().time)
      return 0;
    for (std::size_t index = 1; index < samples_.size(); ++index) {
      const auto& earlier = samples_[index - 1];
      const auto& later = samples_[index];
      if (later.time <= cutoff)
        continue;
      const auto share = std::chrono::duration<double>(cutoff - earlier.time)
                         / (later.time - earlier.time);
      return static_cast<std::size_t>(
          (1 - share) * static_cast<double>(earlier.bytes)
          + share * static_cast<double>(later.bytes));
    }
    return samples_.back().bytes;
  }

private:
  struct sample {
    time_point time;
    std::size_t bytes;
  };

  static constexpr std::chrono::milliseconds first_interval{1'000};
  static constexpr std::chrono::milliseconds shortest_interval{500};
  static constexpr std::size_t busy_bytes = 1'024;

  std::vector<sample> samples_;
  duration interval_{};
};

} // namespace muster::http2
