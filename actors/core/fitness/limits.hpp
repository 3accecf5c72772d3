#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>

#include "actors/core/base/clock.hpp"

namespace muster::fitness {

/// The thresholds of fitness. README.md gives the reasons.
struct limits {
  milliseconds report_every{200};
  milliseconds link_silence{1'000};
  milliseconds unsynced{2'000};
  milliseconds apply_lag{5'000};
  milliseconds isolation{3'000};
  /// So many pauses of this length within the window make a node unfit.
  std::size_t pause_count = 3;
  milliseconds pause{1'000};
  milliseconds pause_window{30'000};
  /// Two pauses suffice if the node ran for less than this between them.
  milliseconds pause_spacing{4'000};
  /// So many short isolations within the window make a node unfit.
  std::size_t dropout_count = 3;
  milliseconds dropout_window{45'000};
  /// A link is lossy if it has lost this share of its packets within the
  /// window, and some in so many of the samples.
  std::int64_t loss_percent = 5;
  std::size_t loss_sample_count = 6;
  milliseconds loss_sample{1'000};
  milliseconds loss_window{12'000};
  /// A symptom counts when it is seen again after this time. Members that share
  /// its cause have reported that by then.
  milliseconds confirmation{600};
  /// A member that has lost contact needs a moment to catch up.
  milliseconds lag_confirmation{2'000};
  /// Symptoms and reports are remembered for this long.
  milliseconds memory{10'000};
  /// When a broken link or a silent member is reported to operators.
  milliseconds warn_after{3'000};
  /// How long a node or link must be well before it is trusted again. The time
  /// doubles with each relapse within the window.
  milliseconds first_hold{5'000};
  milliseconds longest_hold{160'000};
  milliseconds relapse_window{600'000};
};

/// Keeps a fault active for a while after it was last seen, so that something
/// which comes and goes causes few moves and a steady warning.
class hysteresis {
public:
  void note_fault(steady_time now, const limits& with) {
    if (!is_active(now)) {
      is_relapse_ = last_fault_ && now - *last_fault_ < with.relapse_window;
      hold_ = is_relapse_ ? std::min(2 * hold_, with.longest_hold)
                          : with.first_hold;
    }
    last_fault_ = now;
  }
  bool is_active(steady_time now) const {
    return last_fault_ && now - *last_fault_ < hold_;
  }
  bool is_relapse() const { return is_relapse_; }

private:
  std::optional<steady_time> last_fault_;
  milliseconds hold_{};
  bool is_relapse_ = false;
};

} // namespace muster::fitness
