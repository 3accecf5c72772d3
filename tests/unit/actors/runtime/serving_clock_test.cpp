// Which gaps between readings count as time in which a node has served.
#include <doctest/doctest.h>

#include "actors/runtime/node/serving_clock.hpp"
#include "tests/harness/support/stepped_clock.hpp"

using namespace muster;
using namespace std::chrono_literals;

TEST_CASE("an idle serving clock is read rarely, and loses no time") {
  test::stepped_clock machine;
  runtime::serving_clock serving(machine);
  const auto start = serving.now();
  for (int reading = 0; reading < 5; ++reading)
    machine.pass(serving.plan_reading(false));
  CHECK(serving.now() - start == 5s);
  CHECK_FALSE(serving.stalled_recently());

  SUBCASE("a long pause is still a stall") {
    machine.pass(10s);
    CHECK(serving.now() - start == 6250ms);
    CHECK(serving.stalled_recently());
  }
  SUBCASE("short pauses do not count once something can expire") {
    machine.pass(serving.plan_reading(false));
    CHECK(serving.plan_reading(true) == 100ms);
    machine.pass(900ms);
    CHECK(serving.now() - start == 6250ms);
  }
}
