#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <utility>

#include "actors/core/base/clock.hpp"

namespace muster::common {

/// Decides when a call that many callers share begins.
///
/// While one is in flight, new callers wait for the next. They share its
/// failure, however, so that none waits for two timeouts. A caller that arrives
/// 10 ms after a call began starts the next one at once.
///
/// Busy clients send their next request as soon as they have a response, and
/// would thus just miss the next call. So after a call for several callers, the
/// next one waits briefly until as many have arrived again.
///
/// The owner supplies the time. The class is not thread-safe.
class call_rounds {
public:
  using duration = std::chrono::steady_clock::duration;

  struct next_step {
    bool starts = false;
    /// The callers of the next call get this call's error.
    bool fails_waiting = false;
    /// The owner calls `stop_gathering` after this time, unless it is zero.
    duration gathers_for{};
  };

  /// Returns the number of the call that a new caller waits for.
  std::uint64_t next_number() const noexcept { return latest_number_ + 1; }

  /// If this or another function says so, the owner must call `begin`.
  bool arrive(steady_time now) noexcept {
    ++waiting_;
    const bool is_overdue = now - latest_began_ >= shared_wait_max;
    if (phase_ == phase::starting || (phase_ == phase::calling && !is_overdue)
        || (phase_ == phase::gathering && waiting_ < expected_))
      return false;
    phase_ = phase::starting;
    return true;
  }

  /// Returns the call's number.
  std::uint64_t begin(steady_time now) noexcept {
    phase_ = phase::calling;
    latest_began_ = now;
    served_ = std::exchange(waiting_, 0);
    return ++latest_number_;
  }

  next_step end(std::uint64_t number, bool has_succeeded,
                duration took) noexcept {
    if (number != latest_number_ || phase_ != phase::calling)
      return {};
    if (!has_succeeded) {
      phase_ = phase::idle;
      waiting_ = 0;
      ++latest_number_;
      return {.fails_waiting = true};
    }
    phase_ = phase::gathering;
    expected_ = served_ + waiting_;
    if (expected_ >= fewest_gathered && took > duration::zero())
      return {.gathers_for = std::min<duration>(2 * took, gathering_max)};
    return {.starts = stop_gathering(number)};
  }

  /// `after_number` is the call whose end began the wait.
  bool stop_gathering(std::uint64_t after_number) noexcept {
    if (after_number != latest_number_ || phase_ != phase::gathering)
      return false;
    phase_ = waiting_ > 0 ? phase::starting : phase::idle;
    return waiting_ > 0;
  }

private:
  enum class phase : std::uint8_t { idle, starting, calling, gathering };

  static constexpr milliseconds shared_wait_max{10};
  static constexpr milliseconds gathering_max{2};
  static constexpr std::size_t fewest_gathered = 4;

  phase phase_ = phase::idle;
  std::uint64_t latest_number_ = 0;
  steady_time latest_began_{};
  std::size_t served_ = 0; ///< by the latest call
  std::size_t waiting_ = 0;
  std::size_t expected_ = 0;
};

} // namespace muster::common
