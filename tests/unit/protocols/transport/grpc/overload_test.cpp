// Which calls a port starts, queues and refuses under load.
#include <algorithm>
#include <chrono>
#include <cstddef>
#include <future>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <boost/asio/awaitable.hpp>
#include <doctest/doctest.h>

#include "protocols/base/async/fair_turns.hpp"
#include "protocols/frontend/pipeline/grpc_api.hpp"
#include "protocols/transport/grpc/call_queue.hpp"
#include "protocols/transport/http2/input_backlog.hpp"
#include "tests/harness/support/busy_loops.hpp"
#include "tests/harness/support/grpc_client.hpp"
#include "tests/unit/protocols/transport/grpc/fixture.hpp"

using namespace muster;
using namespace muster::test;
using namespace std::chrono_literals;

namespace {

constexpr std::string_view client_address = "ipv4:127.0.0.1";

struct queued_sender {
  explicit queued_sender(std::string_view address) : flow(address) {}
  rpc::call_queue::flow flow;
  std::size_t served = 0;
  std::size_t refused = 0;
};

/// A queue whose calls are their senders, and finish as soon as they start.
struct simulated_queue {
  explicit simulated_queue(const common::overload_rules& rules = {},
                           std::size_t capacity = 1'000'000)
      : queue(rules, capacity) {}

  std::shared_ptr<queued_sender> connect(std::string_view address) {
    return senders.emplace_back(std::make_shared<queued_sender>(address));
  }
  void send(const std::shared_ptr<queued_sender>& from, std::size_t calls) {
    for (; calls > 0; --calls)
      if (!queue.push(from->flow, from, now))
        ++from->refused;
  }
  bool has_ready() const {
    return std::ranges::any_of(senders, [this](const auto& sender) {
      return queue.is_ready(sender->flow);
    });
  }
  /// Serves up to this many calls, at 1 ms each. The senders take turns.
  void serve(std::size_t calls) {
    while (calls > 0 && has_ready()) {
      auto& from = *senders[turns++ % senders.size()];
      auto next = queue.pop(from.flow, now);
      for (; next && next->is_refused; next = queue.pop(from.flow, now))
        ++from.refused;
      if (!next)
        continue;
      ++from.served;
      queue.finish(from.flow);
      now += 1ms;
      --calls;
    }
  }
  /// Sends twice what can be served, for this long.
  void flood(const std::shared_ptr<queued_sender>& from, milliseconds time) {
    for (const auto end = now + time; now < end; serve(1))
      send(from, 2);
  }

  std::vector<std::shared_ptr<queued_sender>> senders;
  std::size_t turns = 0;
  rpc::call_queue queue;
  rpc::call_queue::time_point now{1h};
};

boost::asio::awaitable<result<std::string>>
respond_empty(pipeline::grpc_call& /*call*/, const rpc::unary_call& /*from*/) {
  co_return std::string();
}

} // namespace

TEST_CASE("call queue: a burst is served, even across a pause") {
  simulated_queue port;
  const auto app = port.connect("a");
  port.send(app, 3'000);
  port.serve(100);
  port.now += 1min;
  port.serve(3'000);
  CHECK(app->served == 3'000);
  CHECK(app->refused == 0);
}

TEST_CASE("call queue: only lasting overload is refused, and only its source") {
  simulated_queue port;
  const auto noisy = port.connect("a");
  const auto other = port.connect("b");
  port.flood(noisy, common::overload_rules{}.after - 1ms);
  CHECK(noisy->refused == 0);
  port.flood(noisy, 1s);
  CHECK(noisy->refused > 0);
  port.send(other, 1'000);
  port.flood(noisy, 2'010ms);
  CHECK(other->served == 1'000);
  CHECK(other->refused == 0);

  // The overload ends with the queue.
  port.serve(10'000);
  const auto refused = noisy->refused;
  port.send(noisy, 3'000);
  port.serve(3'000);
  CHECK(noisy->refused == refused);
  CHECK_FALSE(port.has_ready());
}

TEST_CASE("call queue: an overloaded connection's queue stays short") {
  simulated_queue port;
  const auto noisy = port.connect("a");
  port.flood(noisy, 10s);
  const auto served = noisy->served;
  port.serve(10'000);
  CHECK(served == 10'000);
  // Without refusals on arrival, 2,000 calls would be waiting.
  CHECK(noisy->served - served <= 500);
  CHECK(noisy->served + noisy->refused == 20'000);
}

TEST_CASE("call queue: a client that waits for its calls is only slowed down") {
  simulated_queue port;
  const auto app = port.connect("a");
  port.send(app, 900);
  for (int i = 0; i < 20'000; ++i) {
    port.serve(1);
    port.send(app, 1);
  }
  CHECK(app->refused == 0);
}

TEST_CASE("call queue: more connections give an address no larger share") {
  simulated_queue port({.calls = 100, .connection_calls = 1});
  const auto start_all = [&port](queued_sender& sender) {
    std::size_t started = 0;
    while (port.queue.try_start(sender.flow))
      ++started;
    return started;
  };
  CHECK(start_all(*port.connect("a")) == 100);
  CHECK(start_all(*port.connect("b")) == 50);
  CHECK(start_all(*port.connect("a")) == 25);
  CHECK(start_all(*port.connect("a")) == 16);
}

TEST_CASE("call queue: a full queue has room for those below their share") {
  simulated_queue port({.connection_calls = 32}, 100);
  const auto noisy = port.connect("a");
  const auto other = port.connect("b");
  port.send(noisy, 130);
  CHECK(noisy->refused == 30);
  port.send(other, 51);
  CHECK(other->refused == 1);
}

TEST_CASE("call queue: calls in progress block only their own connection") {
  simulated_queue port({.calls = 10, .connection_calls = 2});
  const auto stuck = port.connect("a");
  const auto other = port.connect("b");
  for (int i = 0; i < 10; ++i)
    CHECK(port.queue.try_start(stuck->flow));
  CHECK_FALSE(port.queue.try_start(stuck->flow));
  port.send(stuck, 5);
  port.send(other, 50);
  port.serve(100);
  CHECK(stuck->served == 0);
  CHECK(other->served == 50);
  port.queue.finish(stuck->flow);
  CHECK_FALSE(port.queue.try_start(stuck->flow)); // it must not overtake
  port.serve(100);
  CHECK(stuck->served == 5);
}

TEST_CASE("a queued call starts when there is room, unless it has expired") {
  rpc::server_settings settings;
  settings.overload = {.calls = 1, .connection_calls = 1, .after = 1h};
  rpc_fixture server(settings);
  grpc_client busy(server.port());
  const auto start = [&busy](const char* method) {
    return std::async(std::launch::async, [&busy, method] {
      return busy.call(method, "x").status.ok();
    });
  };
  auto first = start(hang);
  CHECK(server.wait_hanging(1));
  auto second = start(echo);
  CHECK(busy.call(hang, "x", 50ms).status.error_code()
        == grpc::StatusCode::DEADLINE_EXCEEDED);
  CHECK(grpc_client(server.port()).call(echo, "x").status.ok());
  {
    const std::lock_guard lock(server.mutex);
    CHECK(server.hanging.size() == 1);
  }
  server.let_go();
  CHECK(first.get());
  CHECK(second.get());
  CHECK(busy.call(echo, "x").status.ok());
}

TEST_CASE("queued calls start in the turns of their thread") {
  rpc::server_settings settings;
  settings.overload = {.calls = 0, .after = 1h};
  rpc_fixture server(settings);
  grpc_client client(server.port());
  const auto before = common::all_turns().count;
  for (int number = 0; number < 10; ++number)
    CHECK(client.call(echo, "x").status.ok());
  CHECK(common::all_turns().count >= before + 10);
}

TEST_CASE("a product refuses excess calls, but not its health checks") {
  static constexpr pipeline::grpc_method methods[] = {
      {.service = "Test",
       .name = "Work",
       .needs = {.where = common::scope::anonymous,
                 .what = common::action::none},
       .unary = &respond_empty},
      {.service = "Test",
       .name = "Health",
       .needs = common::always_public,
       .unary = &respond_empty}};
  const pipeline::grpc_api service{
      .product = "test", .package = {}, .methods = methods};
  fake_node node;
  common::io_pool pool{{.threads = 1}, node.system(), node.time()};
  pool.start();
  rpc::server_settings settings;
  settings.address = "127.0.0.1";
  std::optional<busy_loops> busy;
  SUBCASE("in the queue of calls") {
    settings.overload = {.calls = 0, .after = 0ms, .max_wait = 0ms};
  }
  SUBCASE("in a connection that waited to be read") {
    settings.overload = impatient_rules;
    busy.emplace(pool, client_address);
  }
  const auto server = rpc::server::start(
      settings,
      pipeline::serve_grpc(
          {&service, 1}, {node, common::authorizer({}, node), nullptr, nullptr,
                          std::make_shared<common::metrics_registry>()}),
      pool);
  REQUIRE(server);
  grpc_client client((*server)->port());
  grpc::Status refused;
  // Input that follows a ping or a health check does not wait to be read.
  for (int attempt = 0; attempt < 1'000 && refused.ok(); ++attempt)
    refused = client.call("/Test/Work", "").status;
  CHECK(refused.error_code() == grpc::StatusCode::RESOURCE_EXHAUSTED);
  CHECK(refused.error_message() == "the server is overloaded; retry later");
  CHECK(client.call("/Test/Health", "").status.ok());
}

TEST_CASE("a stream learns that its client's input waits to be read") {
  rpc::server_settings settings;
  settings.overload = impatient_rules;
  rpc_fixture server(settings);
  grpc_client client(server.port());
  const auto stream = client.open(talk);
  const auto handler = server.wait_stream();
  const busy_loops busy(server.pool, client_address);
  for (int attempt = 0; attempt < 1'000 && !handler->had_unread_input;
       ++attempt)
    CHECK(client.call(echo, "x").status.ok());
  CHECK(handler->had_unread_input.load());
}

TEST_CASE("the old part of unread input is told from the new part") {
  const http2::input_backlog::time_point start{1h};
  http2::input_backlog backlog;
  backlog.begin(start);
  CHECK(backlog.next_sample() == start + 1s);
  backlog.note(start + 1s, 10'000);
  CHECK(backlog.next_sample() == start + 1'500ms);
  // The load ends, so an even rate over the whole time would be wrong.
  backlog.note(start + 2s, 10'100);
  backlog.note(start + 3s, 10'200);
  CHECK(backlog.next_sample() == start + 5s);
  CHECK(backlog.bytes_before(start) == 0);
  CHECK(backlog.bytes_before(start + 500ms) == 5'000);
  CHECK(backlog.bytes_before(start + 1'500ms) == 10'050);
  CHECK(backlog.bytes_before(start + 4s) == 10'200);
}
