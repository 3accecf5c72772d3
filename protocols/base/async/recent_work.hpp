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
  /// The period in which a piece of work began.
  using ticket = std::int64_t;

  static constexpr std::chrono::milliseconds period{200};

  ticket begin(time_point now) noexcept {
    advance(now);
    ++counts_[0];
    return current_;
  }
  void end(ticket began) noexcept {
    if (current_ - began < 2)
      --counts_[static_cast<std::size_t>(current_ - began)];
  }
  void advance(time_point now) noexcept {
    const ticket reached = now.time_since_epoch() / period;
    if (reached <= current_)
      return;
    counts_ = {0, reached == current_ + 1 ? counts_[0] : 0};
    current_ = reached;
  }
  std::size_t count() const noexcept { return counts_[0] + counts_[1]; }
  time_point next_period() const noexcept {
    return time_point{period * (current_ + 1)};
  }

private:
  ticket current_ = 0;
  std::array<std::size_t, 2> counts_{}; ///< by age in periods
};

} // namespace muster::common
