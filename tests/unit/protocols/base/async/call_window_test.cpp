// How many unfinished calls an event loop admits.
#include <doctest/doctest.h>

#include <chrono>
#include <cstddef>
#include <deque>

#include "protocols/base/async/call_window.hpp"

using namespace muster;
using namespace std::chrono_literals;
using common::call_window;
using call_kind = call_window::call_kind;

namespace {

constexpr std::size_t fixed_limit = 2'000;
constexpr std::size_t periods_per_second = 5;

/// Its clients always have more calls, which storage finishes in order.
struct simulated_loop {
  simulated_loop() {
    window.set_fixed_limit(fixed_limit);
    admit();
    window.start_reviews();
  }

  void admit() {
    while (!window.is_full())
      unfinished.push_back(window.begin(kind));
  }
  void review() {
    window.review(call_window::review_interval,
                  [this] { return is_short_of_cpu; });
  }
  void run_period(std::size_t finished_calls) {
    for (std::size_t count = 0; count < finished_calls; ++count) {
      window.end(unfinished.front());
      unfinished.pop_front();
      admit();
    }
    review();
    admit();
  }
  void run(std::chrono::seconds length, std::size_t calls_per_second) {
    for (auto left = length / call_window::review_interval; left > 0; --left)
      run_period(calls_per_second / periods_per_second);
  }

  call_window window;
  std::deque<call_window::ticket> unfinished;
  call_kind kind = call_kind::ordinary;
  bool is_short_of_cpu = true;
};

} // namespace

TEST_CASE("a node that is short of CPU time admits under a second of work") {
  for (const std::size_t calls_per_second : {200UL, 500UL, 1'000UL, 3'000UL}) {
    CAPTURE(calls_per_second);
    simulated_loop loop;
    loop.run(20s, calls_per_second);
    for (int period = 0; period < 50; ++period) {
      loop.run_period(calls_per_second / periods_per_second);
      REQUIRE(loop.unfinished.size() < calls_per_second);
      REQUIRE(loop.unfinished.size() >= calls_per_second / 4);
    }
  }
}

TEST_CASE("a backlog shrinks even if its calls were once taken for stuck") {
  simulated_loop loop;
  loop.is_short_of_cpu = false;
  loop.run_period(0);
  REQUIRE(loop.unfinished.size() == 2 * fixed_limit);
  loop.is_short_of_cpu = true;
  loop.run(10s, 500);
  CHECK(loop.unfinished.size() < 500);
}

TEST_CASE("the call window stays wide") {
  simulated_loop loop;
  SUBCASE("if calls finish quickly") {
    loop.run(5s, 20'000);
  }
  SUBCASE("if calls wait for a slow disk") {
    loop.is_short_of_cpu = false;
    loop.run(5s, 2'000);
  }
  SUBCASE("if the slow calls are bulk") {
    loop.kind = call_kind::bulk;
    loop.run(5s, 2'000);
  }
  CHECK(loop.unfinished.size() == fixed_limit);
}

TEST_CASE("a narrow call window widens again") {
  simulated_loop loop;
  loop.run(20s, 200);
  REQUIRE(loop.unfinished.size() < 200);
  SUBCASE("when calls become fast") {
    loop.run(5s, 20'000);
  }
  SUBCASE("when the shortage of CPU time ends") {
    loop.is_short_of_cpu = false;
    loop.run(2s, 200);
  }
  SUBCASE("when the backlog ends") {
    loop.window.stop_reviews();
    loop.admit();
  }
  CHECK(loop.unfinished.size() >= fixed_limit);
}

TEST_CASE("stuck calls hold new work back only briefly") {
  simulated_loop loop;
  std::size_t periods = 1;
  SUBCASE("for a period") {
    loop.is_short_of_cpu = false;
  }
  SUBCASE("or just over a second if they may be waiting for a processor") {
    periods = periods_per_second + 1;
  }
  for (; periods > 0; --periods) {
    CHECK(loop.window.is_full());
    loop.review();
  }
  CHECK_FALSE(loop.window.is_full());

  // The end of a forgotten call makes no room among the new ones.
  loop.admit();
  loop.window.end(loop.unfinished.front());
  CHECK(loop.window.is_full());
}

TEST_CASE("calls leave the window after two seconds, even if others finish") {
  call_window window;
  window.set_fixed_limit(fixed_limit);
  for (int count = 0; count < 100; ++count)
    window.begin(call_kind::ordinary);
  for (std::size_t period = 0; period < 2 * periods_per_second; ++period) {
    CHECK(window.needs_reviews());
    const auto ticket = window.begin(call_kind::ordinary);
    window.review(call_window::review_interval, [] { return false; });
    window.end(ticket);
  }
  CHECK_FALSE(window.needs_reviews());
}
