#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>

#include "actors/core/base/clock.hpp"
#include "actors/core/fitness/limits.hpp"

namespace muster::fitness {

/// What TCP has sent over a link during one `limits::loss_sample`.
struct packet_counts {
  std::int64_t sent = 0;
  /// It is negative if a packet of an earlier sample has arrived after all.
  std::int64_t lost = 0;
};

/// Decides whether one direction of a link keeps losing packets. TCP hides such
/// a loss, except for stalls that are too rare and short to show its place.
class packet_loss {
public:
  void note(packet_counts counts, steady_time now, const limits& thresholds) {
    while (!samples_.empty()
           && now - samples_.front().taken >= thresholds.loss_window)
      samples_.pop_front();
    samples_.push_back({now, counts});
  }

  bool is_lossy(steady_time now, const limits& thresholds) const {
    packet_counts total;
    std::size_t samples_with_loss = 0;
    for (const auto& [taken, counts] : samples_) {
      if (now - taken >= thresholds.loss_window)
        continue;
      total.sent += counts.sent;
      total.lost += counts.lost;
      samples_with_loss += counts.lost > 0 ? 1 : 0;
    }
    return samples_with_loss >= thresholds.loss_sample_count
           && 100 * total.lost >= thresholds.loss_percent * total.sent;
  }

private:
  struct sample {
    steady_time taken;
    packet_counts counts;
  };
  std::deque<sample> samples_;
};

} // namespace muster::fitness
