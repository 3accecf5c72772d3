// The scheduler and its timers, with real threads.
#include <chrono>
#include <cstddef>
#include <functional>
#include <future>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/scoped_actor.hpp>
#include <caf/send.hpp>
#include <doctest/doctest.h>

#include "actors/api/actor_runner.hpp"
#include "actors/runtime/scheduler/scheduler.hpp"
#include "actors/runtime/scheduler/timer_queue.hpp"
#include "tests/unit/actors/runtime/spawn_function.hpp"

using namespace muster;
using namespace std::chrono_literals;
using scheduling::trait;

namespace {

constexpr auto wait_max = 20s;

template <class T>
T value_of(std::promise<T>& promised) {
  auto future = promised.get_future();
  REQUIRE(future.wait_for(wait_max) == std::future_status::ready);
  return future.get();
}

struct one_worker : caf::actor_system_config {
  one_worker() {
    scheduling::use_scheduler(*this);
    set("scheduler.max-threads", std::size_t{1});
    set("logger.verbosity", caf::atom("quiet"));
  }
};

struct scheduled_system {
  /// Returns an idle actor that calls `on_message` for each number it receives.
  caf::actor spawn(const std::vector<trait>& traits,
                   const std::function<void()>& on_message) {
    auto actor =
        test::spawn_function(system, [=](caf::event_based_actor* self) {
          for (const auto each : traits)
            scheduling::add_trait(*self, each);
          return caf::behavior{[=](int) { on_message(); }};
        });
    wait_for_worker();
    return actor;
  }

  /// The only worker takes its jobs in order, so the earlier ones have ended.
  void wait_for_worker() {
    const auto started = std::make_shared<std::promise<bool>>();
    test::spawn_function(system, [started] { started->set_value(true); });
    value_of(*started);
  }

  one_worker config;
  caf::actor_system system{config};
};

} // namespace

TEST_CASE("a runner runs only the actors that allow it") {
  std::promise<std::thread::id> ran_on;
  scheduled_system node;
  const auto report = [&] { ran_on.set_value(std::this_thread::get_id()); };
  std::size_t announced = 0;
  const auto runner = api::make_runner(node.system, api::other_work::unbounded,
                                       [&] { ++announced; });
  const auto send_to = [&](const caf::actor& to) {
    api::send_and_run(*runner, [&] { caf::anon_send(to, 1); });
    return value_of(ran_on);
  };
  SUBCASE("an actor without the trait") {
    CHECK(send_to(node.spawn({trait::urgent}, report))
          != std::this_thread::get_id());
    CHECK(announced == 0);
  }
  SUBCASE("an actor with the trait") {
    // A worker takes the job over if this thread is paused at the wrong moment.
    bool ran_here = false;
    std::size_t tries = 0;
    for (; !ran_here && tries < 100; ++tries) {
      ran_on = {};
      ran_here = send_to(node.spawn({trait::runs_on_caller}, report))
                 == std::this_thread::get_id();
      node.wait_for_worker();
    }
    CHECK(ran_here);
    CHECK(announced == tries);
  }
}

TEST_CASE("workers run the actors that a runner's thread does not get to") {
  std::promise<std::thread::id> ran_on;
  scheduled_system node;
  const auto actor = node.spawn({trait::runs_on_caller}, [&] {
    ran_on.set_value(std::this_thread::get_id());
  });
  auto runner = api::make_runner(node.system, api::other_work::unbounded);
  runner->enter();
  caf::anon_send(actor, 1);
  SUBCASE("the thread blocks") {}
  SUBCASE("the thread leaves") {
    runner->leave();
  }
  SUBCASE("the runner is destroyed") {
    runner.reset();
  }
  CHECK(value_of(ran_on) != std::this_thread::get_id());
}

TEST_CASE("urgent actors and others take turns") {
  std::string order;
  std::promise<bool> is_blocked;
  std::promise<bool> may_continue;
  scheduled_system node;
  std::vector<caf::actor> waiting;
  for (const char kind : std::string("ooooouuu"))
    waiting.push_back(node.spawn(kind == 'u' ? std::vector{trait::urgent}
                                             : std::vector<trait>{},
                                 [&order, kind] { order += kind; }));
  const auto blocker = node.spawn({}, [&] {
    is_blocked.set_value(true);
    may_continue.get_future().wait();
  });
  caf::anon_send(blocker, 1);
  value_of(is_blocked);
  for (const auto& each : waiting)
    caf::anon_send(each, 1);
  may_continue.set_value(true);
  node.wait_for_worker();
  CHECK(order == "uououooo");
}

TEST_CASE("a request without a response times out") {
  std::promise<caf::error> outcome;
  scheduled_system node;
  const caf::scoped_actor silent{node.system};
  test::spawn_function(node.system, [&](caf::event_based_actor* self) {
    self->request(caf::actor_cast<caf::actor>(silent), 1ms, 1)
        .then([&](int) { outcome.set_value({}); },
              [&](const caf::error& e) { outcome.set_value(e); });
  });
  CHECK(value_of(outcome) == caf::sec::request_timeout);
}

TEST_CASE("timers fire in order, and an earlier one wakes the thread") {
  scheduling::timer_queue timers;
  std::vector<int> fired;
  std::promise<bool> first;
  std::promise<bool> last;
  const auto start = timers.now();
  timers.call_at(start + 1h, [&] { fired.push_back(0); });
  timers.call_at(start + 2ms, [&] {
    fired.push_back(2);
    first.set_value(true);
  });
  timers.call_at(start + 1ms, [&] { fired.push_back(1); });
  std::thread thread([&] { timers.run(); });
  value_of(first);
  timers.call_at(timers.now() + 5ms, [&] { last.set_value(true); });
  value_of(last);
  timers.stop();
  thread.join();
  CHECK(fired == std::vector{1, 2});
}

TEST_CASE("a canceled timeout releases its actor, and leaves the others") {
  scheduled_system node;
  scheduling::timer_queue timers;
  const caf::scoped_actor one{node.system};
  const caf::scoped_actor other{node.system};
  const auto references = [](const caf::scoped_actor& of) {
    return of->ctrl()->strong_refs.load();
  };
  const auto before = references(one);
  const auto due = timers.now() + 1h;
  for (auto* const each : {one.ptr(), other.ptr()}) {
    timers.set_request_timeout(due, each, caf::make_message_id(1));
    timers.set_request_timeout(due, each, caf::make_message_id(2));
    // The second one replaces the first.
    timers.set_ordinary_timeout(due, each, caf::atom("receive"), 1);
    timers.set_ordinary_timeout(due, each, caf::atom("receive"), 2);
  }
  CHECK(references(one) == before + 3);
  timers.cancel_request_timeout(one.ptr(), caf::make_message_id(2));
  CHECK(references(one) == before + 2);
  timers.cancel_timeouts(one.ptr());
  CHECK(references(one) == before);
  CHECK(references(other) == before + 3);
}
