// How the requests of one event loop share calls and time.
#include <doctest/doctest.h>

#include <atomic>
#include <chrono>
#include <cstddef>
#include <deque>
#include <functional>
#include <latch>
#include <string>
#include <utility>
#include <vector>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "protocols/base/async/actor_bridge.hpp"
#include "protocols/base/async/call_rounds.hpp"
#include "protocols/base/async/fair_turns.hpp"
#include "protocols/base/async/io_pool.hpp"
#include "protocols/base/async/shared_call.hpp"
#include "protocols/base/async/wait_for.hpp"
#include "tests/harness/support/stepped_clock.hpp"
#include "tests/unit/protocols/frontend/http/fake_node.hpp"

using namespace muster;
using namespace std::chrono_literals;
using boost::asio::awaitable;

namespace {

/// A node with an event loop that runs only when the test says so.
class stepped_node : public test::fake_node {
public:
  stepped_node() { bridge_.enter_thread(); }

  void start(awaitable<void> coroutine) {
    boost::asio::co_spawn(loop_, std::move(coroutine), boost::asio::detached);
  }
  void run() {
    loop_.restart();
    loop_.poll();
  }

  /// Lets `count` callers arrive together.
  void arrive(std::size_t count) {
    for (std::size_t caller = 0; caller < count; ++caller)
      start(await_call());
    run();
  }
  void end_oldest_call(result<api::done> outcome = api::done{}) {
    REQUIRE(!calls.empty());
    calls.front()(std::move(outcome));
    calls.pop_front();
    run();
  }

  test::stepped_clock now;
  std::size_t successes = 0;
  std::size_t failures = 0;

private:
  static awaitable<result<api::done>> call(stepped_node& node) {
    return common::wait_for<api::done>(
        [&node](auto done) { node.calls.emplace_back(done); });
  }
  awaitable<void> await_call() {
    const auto outcome = co_await common::share_call(*this, &call);
    ++(outcome ? successes : failures);
  }

  boost::asio::io_context loop_;
  common::actor_bridge bridge_{loop_, system(), now};

public:
  /// The calls in flight. They end before the event loop does.
  std::deque<std::function<void(result<api::done>)>> calls;
};

awaitable<common::turn_delay> wait_for_turn(const std::string& caller) {
  return common::fair_turns::of_loop(common::actor_bridge::here().io())
      .wait({.caller = std::hash<std::string>{}(caller)});
}

awaitable<void> take_turn(std::string caller, std::string& order) {
  co_await wait_for_turn(caller);
  order += caller;
}

awaitable<void> take_turns_until(std::string caller, const std::string& order,
                                 std::string goal) {
  for (int turn = 0; turn < 1'000'000 && order != goal; ++turn) {
    co_await wait_for_turn(caller);
    co_await boost::asio::post(common::actor_bridge::here().io(),
                               boost::asio::use_awaitable);
  }
  CHECK(order == goal);
}

} // namespace

TEST_CASE("a caller succeeds only through a call that began after it came") {
  stepped_node node;
  node.arrive(1);
  node.arrive(1);
  node.arrive(1);
  CHECK(node.calls.size() == 1);
  node.end_oldest_call();
  CHECK(node.successes == 1);
  CHECK(node.calls.size() == 1);
  node.end_oldest_call();
  CHECK(node.successes == 3);
  CHECK(node.calls.empty());
}

TEST_CASE("no caller waits for two failed calls") {
  stepped_node node;
  node.arrive(1);
  node.arrive(2);
  node.end_oldest_call(fail(errc::unavailable, "no leader"));
  CHECK(node.failures == 3);
  CHECK(node.calls.empty());
}

TEST_CASE("a slow call neither delays nor fails later callers") {
  stepped_node node;
  node.arrive(1);
  node.arrive(1);
  node.now.pass(10ms);
  node.arrive(1);
  CHECK(node.calls.size() == 2);
  node.arrive(1);
  node.end_oldest_call(fail(errc::unavailable, "no leader"));
  CHECK(node.failures == 1);
  node.end_oldest_call();
  CHECK(node.successes == 2);
  // This caller is still waiting when the event loop ends.
  CHECK(node.calls.size() == 1);
}

TEST_CASE("after a busy call, the next one waits for its callers to return") {
  common::call_rounds rounds;
  const steady_time start{1h};
  const auto arrive = [&](int callers, steady_time now) {
    int starts = 0;
    for (; callers > 0; --callers)
      starts += rounds.arrive(now) ? 1 : 0;
    return starts;
  };
  CHECK(arrive(5, start) == 1);
  const auto first = rounds.begin(start);
  CHECK(arrive(3, start) == 0);
  CHECK(rounds.end(first, true, 300us).gathers_for == 600us);
  CHECK(arrive(4, start) == 0);
  CHECK(arrive(1, start) == 1);
  CHECK_FALSE(rounds.stop_gathering(first));

  // These callers do not return.
  const auto second = rounds.begin(start + 1ms);
  CHECK(rounds.end(second, true, 8ms).gathers_for == 2ms);
  CHECK(arrive(1, start + 9ms) == 0);
  CHECK_FALSE(rounds.stop_gathering(first));
  CHECK(rounds.stop_gathering(second));

  // A few callers never wait for each other.
  const auto third = rounds.begin(start + 11ms);
  CHECK(rounds.end(third, true, 1ms).gathers_for == 0ms);
  CHECK(arrive(1, start + 12ms) == 1);
}

TEST_CASE("event loops share calls, and each sees the writes before it came") {
  static std::atomic<std::size_t> written;
  static std::atomic<std::size_t> confirmed;
  static std::atomic<std::size_t> calls;
  constexpr auto confirm = +[](test::fake_node&) -> common::call_outcome {
    ++calls;
    const auto seen = written.load();
    co_await boost::asio::post(common::actor_bridge::here().io(),
                               boost::asio::use_awaitable);
    for (auto known = confirmed.load(); known < seen;)
      confirmed.compare_exchange_weak(known, seen);
    co_return api::done{};
  };
  constexpr std::size_t callers = 16;
  constexpr std::size_t reads = 200;
  test::fake_node node;
  std::atomic<std::size_t> current_reads = 0;
  std::latch finished(callers);
  const auto read_repeatedly = [&]() -> awaitable<void> {
    for (std::size_t read = 0; read < reads; ++read) {
      const auto own_write = ++written;
      const auto outcome = co_await common::share_call(node, confirm);
      current_reads += outcome && confirmed >= own_write ? 1U : 0U;
    }
    finished.count_down();
  };
  common::io_pool pool{{.threads = 4}, node.system(), node.time()};
  for (std::size_t caller = 0; caller < callers; ++caller)
    boost::asio::co_spawn(pool.io(caller % pool.size()), read_repeatedly,
                          boost::asio::detached);
  pool.start();
  finished.wait();
  pool.stop();
  CHECK(current_reads == callers * reads);
  CHECK(calls < callers * reads / 2);
}

TEST_CASE("turns pause while other threads have too many calls to finish") {
  std::string order;
  stepped_node node;
  auto& turns = common::fair_turns::of_loop(common::actor_bridge::here().io());
  const common::overload_rules rules;
  common::call_window::ticket ticket;
  for (std::size_t count = 0; count < rules.unfinished_max(); ++count)
    ticket = turns.begin_call(rules, common::call_window::call_kind::bulk);
  CHECK(turns.note_arrival());
  node.start(take_turn("a", order));
  SUBCASE("until they are finished") {
    turns.end_call(ticket);
    node.run();
  }
  SUBCASE("but those calls take their turns meanwhile") {
    turns.add_admitted({}, [&](const common::turn_delay&) {
      CHECK(order.empty());
      turns.end_call(ticket);
    });
    node.run();
  }
  SUBCASE("or make no progress") {
    const auto began = std::chrono::steady_clock::now();
    const auto before = common::all_turns();
    common::actor_bridge::here().io().run();
    CHECK(std::chrono::steady_clock::now() - began >= 200ms);
    CHECK(common::all_turns().count > before.count);
    CHECK(common::all_turns().waited - before.waited >= 100ms);
  }
  CHECK(order == "a");
}

TEST_CASE("a caller does not wait for the whole backlog of another") {
  std::string order;
  stepped_node node;
  for (const auto* caller : {"a", "a", "a", "a", "b"})
    node.start(take_turn(caller, order));
  node.run();
  CHECK(order == "abaaa");
}

TEST_CASE("callers that send one request after the other starve nobody") {
  std::string order;
  stepped_node node;
  node.start(take_turn("a", order));
  node.start(take_turn("a", order));
  node.start(take_turns_until("b", order, "aa"));
  node.start(take_turns_until("c", order, "aa"));
  node.run();
  CHECK(order == "aa");
}
