#include "actors/core/jobs/schedule.hpp"

#include <chrono>

#include <doctest/doctest.h>

using namespace muster;
using namespace std::chrono_literals;

namespace {

constexpr steady_time start_time{1'000'000ms};

bool is_due(const jobs::schedule& s, steady_time now) {
  return s.next_round() && *s.next_round() <= now;
}

bool is_due_at(const jobs::schedule& s, milliseconds after_start) {
  return s.next_round() == start_time + after_start;
}

} // namespace

TEST_CASE("schedule: a leader's job runs only during a term") {
  jobs::schedule s(jobs::scope::leader, {.interval = 1s});
  s.wake();
  CHECK(!s.next_round());
  s.set_term(4);
  REQUIRE(is_due(s, start_time));
  const auto first = s.begin();
  CHECK((first.term == 4 && first.is_first && first.rows_changed));
  s.finish({true}, start_time);
  CHECK(is_due_at(s, 1s));
  s.set_term(0);
  CHECK(!s.next_round());
}

TEST_CASE("schedule: wake-ups during a round cause one more, after spacing") {
  jobs::schedule s(jobs::scope::every_node, {.spacing = 100ms});
  s.begin();
  s.wake();
  s.rows_changed();
  CHECK(!s.next_round());
  s.finish({true}, start_time);
  CHECK(is_due_at(s, 100ms));
  const auto second = s.begin();
  CHECK((!second.is_first && second.rows_changed));
  s.finish({true}, start_time);
  CHECK(!s.next_round());
  s.wake();
  CHECK(!s.begin().rows_changed);
}

TEST_CASE("schedule: the earlier of a requested time and the interval counts") {
  jobs::schedule s(jobs::scope::every_node, {.interval = 10s});
  s.begin();
  s.finish({true, start_time + 3s}, start_time);
  CHECK(is_due_at(s, 3s));
  s.begin();
  s.finish({true, start_time + 30s}, start_time);
  CHECK(is_due_at(s, 10s));
}

TEST_CASE("schedule: failures back off and keep the round's flags") {
  jobs::schedule s(jobs::scope::every_node, {});
  for (const auto pause : {250ms, 500ms, 1'000ms, 2'000ms, 2'000ms}) {
    const auto input = s.begin();
    CHECK((input.is_first && input.rows_changed));
    s.finish({false}, start_time);
    CHECK(is_due_at(s, pause));
  }
  s.wake();
  CHECK(is_due_at(s, 250ms));
  s.begin();
  s.finish({true}, start_time);
  s.wake();
  CHECK(!s.begin().is_first);
  s.finish({false}, start_time);
  CHECK(is_due_at(s, 250ms));
}

TEST_CASE("schedule: a new term waits for the old round, but not its backoff") {
  jobs::schedule s(jobs::scope::leader, {});
  s.set_term(1);
  s.begin();
  s.set_term(3);
  CHECK(!s.next_round());
  s.finish({false}, start_time);
  REQUIRE(is_due(s, start_time));
  CHECK(s.begin().term == 3);
}

TEST_CASE("schedule: an inherited round is awaited and followed by a first") {
  jobs::schedule s(jobs::scope::every_node, {}, true);
  CHECK(!s.next_round());
  s.finish({true}, start_time);
  REQUIRE(is_due(s, start_time));
  CHECK(s.begin().is_first);
}
