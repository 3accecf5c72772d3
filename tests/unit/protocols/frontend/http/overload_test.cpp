// Which requests an overloaded HTTP listener serves.
#include <doctest/doctest.h>

#include <chrono>
#include <cstddef>
#include <deque>
#include <future>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include <boost/asio/post.hpp>

#include "protocols/frontend/pipeline/traffic_control.hpp"
#include "tests/harness/support/busy_loops.hpp"
#include "tests/unit/protocols/frontend/http/fixture.hpp"

using namespace muster;
using namespace muster::test;
using namespace std::chrono_literals;

namespace {

/// Calls `act` while the event loop stands still.
template <class Action>
void while_blocked(running_server& server, Action act) {
  std::promise<void> is_blocked;
  std::promise<void> has_acted;
  const auto blocking = is_blocked.get_future();
  boost::asio::post(server.pool.io(0),
                    [is_blocked = std::move(is_blocked),
                     acting = has_acted.get_future()]() mutable {
                      is_blocked.set_value();
                      acting.wait();
                    });
  blocking.wait();
  act();
  has_acted.set_value();
}

void send_get(raw_client& client, std::string_view path) {
  client.send("GET " + std::string(path) + " HTTP/1.1\r\nHost: a\r\n\r\n");
}

/// The server reads the request only when the client has closed its side.
unsigned status_after_giving_up(running_server& server, std::string_view path) {
  auto client = server.client();
  CHECK(client.get("/fixed").status == 200);
  while_blocked(server, [&] {
    send_get(client, path);
    client.close_sending();
  });
  return client.read().status;
}

/// Runs once in each round of the event loop, until it has the connections.
struct round_counter {
  void operator()() {
    if (server.server->connections() >= connections) {
      total.set_value(rounds);
      return;
    }
    ++rounds;
    boost::asio::post(server.pool.io(0), std::move(*this));
  }

  running_server& server;
  std::size_t connections = 0;
  std::promise<int> total;
  int rounds = 0;
};

} // namespace

TEST_CASE("under overload, only requests that were given up are dropped") {
  auto settings = running_server::quick_settings();
  settings.limits = {};
  settings.overload = impatient_rules;
  running_server server(settings, 1);
  const busy_loops busy(server.pool, "127.0.0.1");
  CHECK(server.client().get("/counted").status == 200);
  CHECK(status_after_giving_up(server, "/health") == 200);
  CHECK(status_after_giving_up(server, "/heartbeat") == 200);
  const int calls_before = what_was_seen().calls;
  CHECK(status_after_giving_up(server, "/counted") == 503);
  // The one call is the request that opened the connection.
  CHECK(what_was_seen().calls == calls_before + 1);
}

TEST_CASE("a request that is served late counts as overload") {
  const auto traffic = std::make_shared<common::traffic_control>(
      common::traffic_limits{}, std::span<const std::string_view>{},
      system_clock());
  auto settings = running_server::quick_settings();
  settings.limits = {};
  settings.overload = impatient_rules;
  settings.traffic = traffic;
  running_server server(settings, 1);
  const busy_loops busy(server.pool, "127.0.0.1");
  CHECK(server.client().get("/health").status == 200);
  CHECK_FALSE(traffic->was_overloaded(1h));
  CHECK(server.client().get("/counted").status == 200);
  CHECK(traffic->was_overloaded(1h));
}

TEST_CASE("a full queue refuses only the clients that have filled it") {
  auto settings = running_server::quick_settings();
  settings.limits = {};
  settings.limits.requests_max = 8;
  running_server server(settings, 1);
  std::deque<raw_client> greedy;
  while (greedy.size() < 100)
    CHECK(greedy.emplace_back(server.port()).get("/fixed").status == 200);
  raw_client modest(server.port(), "127.0.0.2");
  auto monitor = server.client();
  CHECK(modest.get("/fixed").status == 200);
  CHECK(monitor.get("/fixed").status == 200);

  const busy_loops busy(server.pool, "127.0.0.3");
  while_blocked(server, [&] {
    for (auto& client : greedy)
      send_get(client, "/cached");
    send_get(modest, "/cached");
    send_get(monitor, "/health");
  });
  CHECK(modest.read().status == 200);
  CHECK(monitor.read().status == 200);
  std::map<unsigned, int> count_by_status;
  for (auto& client : greedy)
    ++count_by_status[client.read().status];
  CHECK(count_by_status[200] >= 64);
  CHECK(count_by_status[503] > 0);
  CHECK(count_by_status[200] + count_by_status[503] == 100);
}

TEST_CASE("a request that was given up does not wait for its turn") {
  auto settings = running_server::quick_settings();
  settings.overload = impatient_rules;
  running_server server(settings, 1);
  // Admitted work goes first, so no other turn begins.
  const busy_loops busy(server.pool, "127.0.0.1",
                        &common::fair_turns::add_admitted);
  auto client = server.client();
  send_get(client, "/cached");
  REQUIRE(eventually([&] { return server.server->requests_open() == 1; }));
  client.close_sending();
  CHECK(client.read().status == 503);
  CHECK(eventually([&] { return server.server->connections() == 0; }));
}

TEST_CASE("one round of an event loop accepts many connections") {
  auto settings = running_server::quick_settings();
  settings.limits = {};
  running_server server(settings, 1);
  constexpr std::size_t connections = 100;
  std::deque<raw_client> clients;
  std::future<int> rounds;
  while_blocked(server, [&] {
    while (clients.size() < connections)
      clients.emplace_back(server.port());
    round_counter counter{server, connections, {}};
    rounds = counter.total.get_future();
    boost::asio::post(server.pool.io(0), std::move(counter));
  });
  CHECK(rounds.get() < 10);
}
