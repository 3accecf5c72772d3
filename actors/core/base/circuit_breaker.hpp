#pragma once

#include <algorithm>
#include <cstdint>

#include "actors/core/base/clock.hpp"

/// Stops calls to a remote system that keeps failing, and tries it again later.
namespace muster {

struct breaker_rules {
  /// Failures in a row that open a breaker; 0: breakers never open.
  std::uint32_t failures = 5;
  milliseconds window{60'000}; ///< within which they must occur
  milliseconds open_max{30'000};
  std::uint32_t successes = 3; ///< that close a half-open breaker
};

/// The numbers are the values of the metric.
enum class breaker_state : std::uint8_t { closed = 0, open = 1, half_open = 2 };

/// Decides whether a system that could not be reached is called again. Pure;
/// not thread-safe.
///
/// An open breaker admits one trial call per pause. The pause is a tenth of the
/// outage so far, up to `open_max`, so that a short outage is not turned into a
/// long one. After a success the breaker is half-open: it admits every call,
/// and a single failure opens it again.
class circuit_breaker {
public:
  explicit circuit_breaker(const breaker_rules& rules) : rules_(rules) {}

  /// The outcome of an admitted call does not have to be reported.
  bool admit(steady_time now) {
    if (state(now) != breaker_state::open)
      return true;
    if (now < retry_at_)
      return false;
    retry_at_ = now + pause(now);
    return true;
  }

  void succeeded(steady_time now) {
    if (state(now) == breaker_state::closed || ++successes_ >= rules_.successes)
      reset();
    else
      state_ = breaker_state::half_open;
  }

  void failed(steady_time now) {
    if (rules_.failures == 0)
      return;
    if (state(now) == breaker_state::closed) {
      if (failures_ == 0 || now - failing_since_ > rules_.window) {
        reset();
        failing_since_ = now;
      }
      if (++failures_ < rules_.failures)
        return;
    }
    state_ = breaker_state::open;
    successes_ = 0;
    retry_at_ = now + pause(now);
  }

  void reset() { *this = circuit_breaker(rules_); }

  /// A breaker that has seen no failure or trial for a whole window after its
  /// pause is closed: what it knew is out of date.
  breaker_state state(steady_time now) const {
    return now - retry_at_ > rules_.window ? breaker_state::closed : state_;
  }

  /// When an open breaker admits the next trial call.
  steady_time retry_at() const { return retry_at_; }

private:
  milliseconds pause(steady_time now) const {
    return std::min((now - failing_since_) / 10, rules_.open_max);
  }

  breaker_rules rules_;
  breaker_state state_ = breaker_state::closed;
  std::uint32_t failures_ = 0;
  std::uint32_t successes_ = 0;
  steady_time failing_since_{};
  steady_time retry_at_{};
};

} // namespace muster
