// Whether the process notices that one of its threads never rests.
#include <doctest/doctest.h>

#include <chrono>
#include <stop_token>
#include <thread>

#include "protocols/base/async/cpu_shortage.hpp"
#include "tests/harness/support/poll.hpp"

using namespace muster;
using namespace std::chrono_literals;

TEST_CASE("the process is short of CPU time only while a thread is saturated") {
  {
    const std::jthread busy([](const std::stop_token& stop) {
      while (!stop.stop_requested()) {
      }
    });
    REQUIRE(test::poll_until(common::is_short_of_cpu, 60s));
  }
  CHECK(test::poll_until([] { return !common::is_short_of_cpu(); }, 60s));
}
