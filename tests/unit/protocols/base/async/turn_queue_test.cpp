// Which tasks of an overloaded event loop run first.
#include <doctest/doctest.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <random>
#include <vector>

#include "protocols/base/async/turn_queue.hpp"
#include "protocols/transport/http2/call_pattern.hpp"

using namespace muster;
using namespace std::chrono_literals;
using common::turn_queue;

namespace {

/// Its connections have input again as soon as they have had a turn.
struct simulated_loop {
  struct connection {
    common::turn_owner owner;
    turn_queue::duration cost;
    std::size_t timely_turns = 0;
    std::size_t excess_turns = 0;
    turn_queue::duration longest_wait{};
  };

  void connect(std::size_t count, std::size_t caller,
               turn_queue::duration cost = 1ms) {
    for (; count > 0; --count) {
      connections.push_back(
          {{caller, static_cast<std::uint32_t>(random())}, cost});
      enqueue(connections.size() - 1);
    }
  }
  void enqueue(std::size_t index) {
    queue.push(
        connections[index].owner,
        [this, index](const common::turn_delay& delay) {
          auto& served = connections[index];
          ++(common::overload_rules{}.is_excess(delay) ? served.excess_turns
                                                       : served.timely_turns);
          served.longest_wait = std::max(served.longest_wait, delay.waited);
          now += served.cost;
          enqueue(index);
        },
        now);
  }
  void run(turn_queue::duration time) {
    for (const auto end = now + time; now < end;) {
      const auto began = now;
      auto next = queue.pop(now);
      next.value().run(next.value().delay);
      queue.charge(now - began);
    }
  }
  std::size_t total(std::size_t connection::*counter) const {
    std::size_t sum = 0;
    for (const auto& each : connections)
      sum += each.*counter;
    return sum;
  }

  std::mt19937 random{std::mt19937::default_seed}; // NOLINT(*-msc*)
  std::vector<connection> connections;
  turn_queue queue;
  turn_queue::time_point now{1h};
};

using connection = simulated_loop::connection;

} // namespace

TEST_CASE("turn queue: a short queue keeps the order of arrival") {
  simulated_loop loop;
  loop.connect(200, 0);
  loop.run(1s);
  for (const auto& each : loop.connections)
    CHECK(each.timely_turns == 5);
}

TEST_CASE("turn queue: under overload, half of the time stays useful") {
  simulated_loop loop;
  for (std::size_t caller = 0; caller < 4; ++caller)
    loop.connect(750, caller);
  loop.run(300s);
  // In the order of arrival, every turn would wait three seconds.
  CHECK(loop.total(&connection::timely_turns) >= 145'000);
  CHECK(loop.total(&connection::excess_turns) > 0);
  for (const auto& each : loop.connections) {
    CHECK(each.timely_turns >= 2);
    CHECK(each.longest_wait <= 6100ms);
  }
}

TEST_CASE("turn queue: a burst is not excess, even across a pause") {
  simulated_loop loop;
  loop.connect(3'000, 0);
  loop.run(1s);
  loop.now += 1min;
  loop.run(2500ms);
  CHECK(loop.total(&connection::excess_turns) == 0);
}

TEST_CASE("turn queue: callers share the time, whatever their tasks cost") {
  simulated_loop loop;
  loop.connect(1, 0);
  loop.connect(1'000, 1, 20ms);
  loop.run(20s);
  const auto& modest = loop.connections.front();
  CHECK(modest.timely_turns >= 9'900);
  CHECK(modest.longest_wait <= 20ms);
}

TEST_CASE("call pattern: an SDK's health check is not taken for load") {
  http2::call_pattern pattern;
  CHECK_FALSE(pattern.expects_calls(0s));
  pattern.note_read(5s, true);
  pattern.note_read(1s, true);
  CHECK(pattern.expects_calls(1s));
  CHECK_FALSE(pattern.expects_calls(5s));

  // A client that calls rarely skips the queue only once.
  pattern.note_read(5s, true);
  CHECK(pattern.expects_calls(5s));
  // The server probes a client after 20 seconds of silence.
  CHECK_FALSE(pattern.expects_calls(20s));
  pattern.note_read(5s, false);
  CHECK_FALSE(pattern.expects_calls(0s));
}
