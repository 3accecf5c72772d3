#include <doctest/doctest.h>

#include "actors/core/model/lock/timers.hpp"
#include "actors/core/model/table.hpp"
#include "tests/harness/support/map_state.hpp"

using namespace muster;
using namespace std::chrono_literals;
using model::lock_domain;
using pb::LockChange;

namespace {

/// Tables and their timers, with clocks that the test moves.
struct locks {
  test::map_state state;
  model::lock_timers timers;
  log_index index;
  std::uint64_t time_of_day_ms = 0;
  steady_time now{};

  model::outcome apply(const LockChange& what) {
    REQUIRE(lock_domain::check(what));
    index = index.next();
    return lock_domain::apply({time_of_day_ms, partition_id{0}, index, state},
                              what)
        .result;
  }

  model::outcome change(LockChange::Kind kind, std::uint64_t fence = 0) {
    LockChange what;
    what.set_kind(kind);
    what.set_space("public");
    what.set_key("k");
    what.set_fence(fence);
    what.set_ttl_ms(1'000);
    return apply(what);
  }

  std::uint64_t take() { return change(LockChange::ACQUIRE).id; }

  std::optional<LockChange> due_after(milliseconds time) {
    pb::LocksRead what;
    what.set_after_version(timers.last_seen_version());
    pb::Locks updates;
    lock_domain::query(state, what, updates);
    timers.observe(updates, now);
    now += time;
    return timers.due(now);
  }

  void pass(milliseconds time) {
    if (const auto sweep = due_after(time))
      apply(*sweep);
    timers.swept();
  }
};

} // namespace

TEST_CASE_FIXTURE(locks, "a lock's TTL is independent of the wall clock") {
  const auto first = take();
  time_of_day_ms += 86'400'000;
  pass(1'000ms);
  CHECK(take() == 0);
  pass(1ms);
  CHECK(change(LockChange::RENEW, first).id == 0);
  CHECK(take() > first);
  CHECK(change(LockChange::RELEASE, first).id == 0);
}

TEST_CASE_FIXTURE(locks, "a lock gets its full TTL again after an outage") {
  constexpr auto outage = outage_detector::outage_min;
  const auto poll_after = [this](milliseconds time) {
    pass(0s);
    now += time;
    timers.restart_after_outage(now);
    pass(0s);
  };
  take();
  poll_after(900ms);
  SUBCASE("an outage") {
    poll_after(outage);
    poll_after(1'000ms);
    CHECK(take() == 0);
    poll_after(1ms);
  }
  SUBCASE("a shorter delay") {
    poll_after(outage - 1ms);
  }
  CHECK(take() != 0);
}

TEST_CASE_FIXTURE(locks, "an outage cancels a sweep that was not committed") {
  take();
  REQUIRE(due_after(2s));
  REQUIRE_FALSE(timers.restart_after_outage(now));
  now += outage_detector::outage_min;
  CHECK(timers.restart_after_outage(now));
  CHECK_FALSE(due_after(1'000ms));
}

TEST_CASE_FIXTURE(locks, "a renewal that overtakes a sweep holds") {
  const auto fence = take();
  REQUIRE(due_after(2s));
  CHECK(change(LockChange::RENEW, fence).id == fence);
  pass(0s);
  CHECK(take() == 0);
}

TEST_CASE_FIXTURE(locks, "a lost sweep is proposed again") {
  take();
  REQUIRE(due_after(2s));
  pass(0s);
  CHECK(take() != 0);
}

TEST_CASE_FIXTURE(locks, "nothing stays of an expired lock") {
  take();
  pass(2s);
  CHECK_FALSE(state.rows.empty());
  SUBCASE("under the same leader") {}
  SUBCASE("under another one") {
    timers = {};
  }
  pass(model::lock_timers::kept_for + 1ms);
  CHECK(state.rows.empty());
  CHECK_FALSE(due_after(1h));
}

TEST_CASE_FIXTURE(locks, "the number of locks is limited") {
  constexpr table_id counts{122};
  add_to_count(state, counts, "held", int{lock_domain::held_max});
  CHECK(change(LockChange::ACQUIRE).code == errc::resource_exhausted);
  add_to_count(state, counts, "held", -1);
  CHECK(take() != 0);
}
