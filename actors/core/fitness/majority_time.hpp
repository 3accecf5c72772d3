#pragma once

#include <algorithm>
#include <cstddef>
#include <optional>
#include <vector>

#include "actors/core/base/clock.hpp"

namespace muster::fitness {

/// Clocks that are closer than this agree.
inline constexpr milliseconds clock_tolerance{5'000};

/// Follows the time on which a majority of the members agrees. Each clock is
/// given as its offset from this node's steady time, which does not jump.
class majority_time {
public:
  /// `offsets` has this node's clock and those of the members that respond.
  void observe(std::vector<milliseconds> offsets, std::size_t member_count,
               steady_time now) {
    const auto agreed = agreement(std::move(offsets), member_count / 2 + 1);
    const bool is_jump =
        agreed && offset_
        && std::chrono::abs(*agreed - *offset_) > clock_tolerance / 2;
    if (!is_jump)
      jump_seen_.reset();
    else if (!jump_seen_)
      jump_seen_ = now;
    // Reports that have waited in a queue look like a jump for a moment.
    if (agreed && (!is_jump || now - *jump_seen_ >= jump_confirmation))
      offset_ = agreed;
  }

  /// Takes over an agreement from before this node's start.
  void inherit(milliseconds agreed_offset) {
    if (!offset_)
      offset_ = agreed_offset;
  }

  /// The last agreed offset stays in force while there is no majority.
  std::optional<milliseconds> offset() const { return offset_; }

private:
  static constexpr milliseconds jump_confirmation{1'000};

  /// The median of the `needed` offsets that are closest to each other.
  static std::optional<milliseconds>
  agreement(std::vector<milliseconds> offsets, std::size_t needed) {
    std::ranges::sort(offsets);
    std::optional<milliseconds> median;
    auto smallest_spread = clock_tolerance;
    for (std::size_t first = 0; first + needed <= offsets.size(); ++first)
      if (const auto spread = offsets[first + needed - 1] - offsets[first];
          spread <= smallest_spread) {
        smallest_spread = spread;
        median = offsets[first + needed / 2];
      }
    return median;
  }

  std::optional<milliseconds> offset_;
  std::optional<steady_time> jump_seen_;
};

/// The machine's time, unless that is far from the majority's.
inline wall_time corrected_time(wall_time machine, steady_time now,
                                milliseconds majority_offset) {
  const wall_time agreed{now.time_since_epoch() + majority_offset};
  return std::chrono::abs(machine - agreed) > clock_tolerance ? agreed
                                                              : machine;
}

} // namespace muster::fitness
