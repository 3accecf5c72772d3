#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>

namespace muster::common {

/// Counts the unfinished work that began in this period or the previous one.
/// Older work is waiting for something other than a processor, such as an
/// election, so it is no reason to hold new work back.
class recent_work {
public:
  using time_point = std::chrono::steady_clock::time_point;
  /// The number of the period in which a piece of work began.
  using ticket = std::uint64_t;

  ticket begin(time_point now) noexcept {
    advance(now);
    ++counts_[0];
    return current_;
  }
  void end(ticket began) noexcept {
    if (current_ - began < counts_.size())
      --counts_[current_ - began];
  }
  void advance(time_point now) noexcept {
    if (now < period_end_)
      return;
    if (now >= period_end_ + period)
      forget();
    counts_ = {0, counts_[0]};
    ++current_;
    period_end_ = now + period;
  }
  /// Stops counting all work that has begun.
  void forget() noexcept {
    counts_ = {};
    current_ += counts_.size();
  }
  std::size_t count() const noexcept { return counts_[0] + counts_[1]; }

private:
  static constexpr std::chrono::seconds period{1};

  ticket current_ = 0;
  time_point period_end_{};
  std::array<std::size_t, 2> counts_{}; ///< by age in periods
};

} // namespace muster::common
