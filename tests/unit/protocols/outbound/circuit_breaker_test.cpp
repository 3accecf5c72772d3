// When a circuit breaker opens, admits a trial call, and closes.
#include <doctest/doctest.h>

#include "actors/core/base/circuit_breaker.hpp"

using namespace muster;
using namespace std::chrono_literals;

namespace {

struct guarded_system {
  void fail_times(int count, milliseconds apart = 0ms) {
    for (int i = 0; i < count; ++i)
      breaker.failed(now += apart);
  }
  breaker_state state() const { return breaker.state(now); }

  circuit_breaker breaker{breaker_rules{}};
  steady_time now{1h};
};

} // namespace

TEST_CASE_FIXTURE(guarded_system, "breaker: five failures in a row open it") {
  fail_times(4);
  breaker.succeeded(now);
  fail_times(4);
  now += 61s;
  fail_times(4);
  CHECK(state() == breaker_state::closed);
  fail_times(1);
  CHECK(state() == breaker_state::open);
}

TEST_CASE_FIXTURE(guarded_system, "breaker: the pause follows the outage") {
  fail_times(6, 2s);
  CHECK_FALSE(breaker.admit(now + 999ms));
  CHECK(breaker.admit(now + 1s));
  CHECK_FALSE(breaker.admit(now + 1s)); // one trial at a time
  CHECK(breaker.admit(now + 3s));       // even if it is never reported
  fail_times(100, 10s);
  CHECK(breaker.retry_at() == now + 30s);
}

TEST_CASE_FIXTURE(guarded_system, "breaker: three successes close it") {
  fail_times(5, 1s);
  breaker.succeeded(now);
  CHECK(state() == breaker_state::half_open);
  CHECK(breaker.admit(now));
  fail_times(1);
  CHECK_FALSE(breaker.admit(now));
  breaker.succeeded(now);
  breaker.succeeded(now);
  CHECK(state() == breaker_state::half_open);
  breaker.succeeded(now);
  CHECK(state() == breaker_state::closed);
}

TEST_CASE_FIXTURE(guarded_system, "breaker: an old outage is forgotten") {
  fail_times(5);
  now += 61s;
  CHECK(state() == breaker_state::closed);
  fail_times(1);
  CHECK(state() == breaker_state::closed);
}

TEST_CASE_FIXTURE(guarded_system, "breaker: a threshold of 0 disables it") {
  breaker = circuit_breaker({.failures = 0});
  fail_times(100, 1s);
  CHECK(state() == breaker_state::closed);
}
