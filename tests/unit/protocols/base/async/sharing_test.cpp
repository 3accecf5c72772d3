// How the requests of one event loop share calls and time.
#include <doctest/doctest.h>

#include <chrono>
#include <cstddef>
#include <deque>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "protocols/base/async/actor_bridge.hpp"
#include "protocols/base/async/fair_turns.hpp"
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
  node.arrive(3);
  node.arrive(2);
  node.arrive(2);
  CHECK(node.calls.size() == 1);
  node.end_oldest_call();
  CHECK(node.successes == 3);
  CHECK(node.calls.size() == 1);
  node.end_oldest_call();
  CHECK(node.successes == 7);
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
  node.arrive(2);
  node.now.pass(10ms);
  node.arrive(1);
  CHECK(node.calls.size() == 2);
  node.arrive(1);
  node.end_oldest_call(fail(errc::unavailable, "no leader"));
  CHECK(node.failures == 1);
  node.end_oldest_call();
  CHECK(node.successes == 3);
  // This caller is still waiting when the event loop ends.
  CHECK(node.calls.size() == 1);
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
