#include "actors/runtime/node/serving_clock.hpp"

#include <algorithm>

#include "actors/core/checks/active_clock.hpp"

namespace muster::runtime {

serving_clock::serving_clock(const clock& time)
    : time_(time), asked_(time.steady()) {}

steady_time serving_clock::now() {
  const std::lock_guard lock(mutex_);
  return now_locked();
}

milliseconds serving_clock::plan_reading(bool can_expire) {
  constexpr milliseconds read_idle_every{1'000};
  const std::lock_guard lock(mutex_);
  now_locked();
  idle_allowance_ = can_expire ? milliseconds{0} : read_idle_every;
  return can_expire ? checks::active_clock::read_every : read_idle_every;
}

bool serving_clock::stalled_recently() {
  const std::lock_guard lock(mutex_);
  const auto now = now_locked();
  return went_on_ && now - *went_on_ < still_remembered;
}

steady_time serving_clock::now_locked() {
  const auto now = time_.steady();
  const auto gap = now - asked_;
  lost_ += std::max(gap - checks::active_clock::gap_max - idle_allowance_,
                    milliseconds{0});
  asked_ = std::max(asked_, now);
  if (gap >= stall_min)
    went_on_ = now - lost_;
  return now - lost_;
}

} // namespace muster::runtime
