// Limits of the SDK listener: refusals that come late, and streams that
// end.
#include <doctest/doctest.h>

#include <chrono>
#include <future>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <thread>

#include <boost/json/parse.hpp>

#include "actors/runtime/node/node.hpp"
#include "protocols/apis/nacos/grpc/payload.hpp"
#include "protocols/apis/nacos/grpc/sdk_server.hpp"
#include "protocols/frontend/pipeline/traffic_control.hpp"
#include "storage/memory/memory_store.hpp"
#include "tests/harness/support/grpc_client.hpp"
#include "tests/harness/support/stepped_clock.hpp"

using namespace muster;
using namespace muster::nacos::remote;
using namespace std::chrono_literals;
namespace json = boost::json;

namespace {

constexpr std::string_view names[] = {"ConfigQuery", "ConfigPublish"};

struct limited_node {
  explicit limited_node(const common::traffic_limits& limits,
                        const common::overload_rules& overload = {})
      : traffic(
          std::make_shared<common::traffic_control>(limits, names, time)) {
    runtime::node_options options;
    options.facts.partitions = 2;
    options.facts.advertised_ip = "127.0.0.1";
    node.emplace(options, logs, tables, system_clock());
    REQUIRE(node->start());
    REQUIRE(node->wait_serving(20s));
    sdk_server_settings settings;
    settings.address = "127.0.0.1";
    settings.port = 0;
    settings.traffic = traffic;
    settings.overload = overload;
    auto opened = sdk_server::open(*node, node->system(), settings);
    REQUIRE(opened);
    sdk = std::move(*opened);
  }
  ~limited_node() {
    sdk->stop(100ms);
    sdk.reset();
    node->stop();
  }
  bool delaying(std::size_t n) const {
    const auto until = std::chrono::steady_clock::now() + 10s;
    while (traffic->delayed().in_use() != n
           && std::chrono::steady_clock::now() < until)
      std::this_thread::yield();
    return traffic->delayed().in_use() == n;
  }

  test::stepped_clock time;
  std::shared_ptr<common::traffic_control> traffic;
  storage::memory_log_store logs;
  storage::memory_state_store tables;
  std::optional<runtime::node> node;
  std::unique_ptr<sdk_server> sdk;
};

struct sdk_client {
  explicit sdk_client(const limited_node& to)
      : wire(to.sdk->port()),
        stream(wire.open("/BiRequestStream/requestBiStream")) {
    stream->send(
        encode_envelope("ConnectionSetupRequest", R"({"abilityTable":{}})"));
  }
  struct answered {
    std::string type;
    std::int64_t code = 0;
    std::string message;
  };
  answered ask(std::string_view type, std::string_view body = "{}") {
    const auto answer =
        wire.call("/Request/request", encode_envelope(type, body));
    REQUIRE(answer.status.ok());
    const auto read = parse_envelope(answer.bytes);
    REQUIRE(read);
    const auto value = json::parse(read->body);
    const auto* text = value.as_object().if_contains("message");
    return {std::string(read->type), value.at("errorCode").as_int64(),
            text != nullptr && text->is_string()
                ? std::string(text->as_string().c_str())
                : ""};
  }
  answered query() {
    return ask("ConfigQueryRequest", R"({"dataId":"a","group":"g"})");
  }

  test::grpc_client wire;
  std::unique_ptr<test::bidi_client> stream;
};

constexpr auto none = 300; ///< there is no such config

} // namespace

TEST_CASE("SDK limits: refusals make SDKs retry, and name the limit") {
  common::traffic_limits limits{.refusal_delay = 0ms};
  limits.address_requests = 2;
  limited_node node(limits);
  sdk_client client(node);
  REQUIRE(client.stream->receive(20s));
  CHECK(client.query().code == none);
  CHECK(client.query().code == none);
  const auto over = client.query();
  CHECK(over.type == "ErrorResponse");
  CHECK(over.code == 503);
  CHECK(over.message
        == "Tps Flow restricted:tps of this address over limit :2");
  CHECK(client.ask("ConfigBatchListenRequest").type
        == "ConfigChangeBatchListenResponse");
  // Whether it lives a client may always ask.
  CHECK(client.ask("HealthCheckRequest").code == 0);
  node.time.pass(1s);
  common::traffic_rules rules;
  rules.points["ConfigQuery"] = {{0, 1s}};
  node.traffic->apply(rules);
  CHECK(client.query().message == "Tps Flow restricted:tps over limit :0");
  node.traffic->apply({});
  CHECK(client.query().code == none);
}

TEST_CASE("SDK limits: a delayed refusal blocks no thread") {
  common::traffic_limits limits;
  limits.refusal_delay = 1h;
  limits.delayed_max = 1;
  limited_node node(limits);
  common::traffic_rules rules;
  rules.points["ConfigQuery"] = {{0, 1s}};
  node.traffic->apply(rules);
  sdk_client client(node);
  REQUIRE(client.stream->receive(20s));
  auto waiting = std::async(std::launch::async, [&] {
    return client.wire
        .call("/Request/request", encode_envelope("ConfigQueryRequest", "{}"))
        .status.ok();
  });
  REQUIRE(node.delaying(1));
  CHECK(client.query().code == 503); // beyond the bound
  CHECK(client.ask("HealthCheckRequest").code == 0);
  node.sdk->stop(0ms);
  CHECK_FALSE(waiting.get());
}

TEST_CASE("SDK limits: the stream of a client above the limit is closed") {
  limited_node node({});
  common::traffic_rules rules;
  rules.clients_max = 1;
  node.traffic->apply(rules);
  auto first = std::make_unique<sdk_client>(node);
  REQUIRE(first->stream->receive(20s));
  sdk_client second(node);
  CHECK_FALSE(second.stream->receive(20s));
  const auto end = second.stream->wait_end(20s);
  REQUIRE(end);
  CHECK(end->ok());
  CHECK(second.query().code == 301); // nobody registered
  CHECK(first->query().code == none);
  first.reset();
  const auto until = std::chrono::steady_clock::now() + 20s;
  while (node.sdk->clients() != 0 && std::chrono::steady_clock::now() < until)
    std::this_thread::yield();
  sdk_client third(node);
  CHECK(third.stream->receive(20s));
}

TEST_CASE("SDK limits: overload refuses requests, but no health check") {
  // Every call is queued, and has then waited too long.
  limited_node node({}, {.calls = 0, .after = 0ms, .max_wait = 0ms});
  sdk_client client(node);
  REQUIRE(client.stream->receive(20s));
  CHECK(client.ask("HealthCheckRequest").code == 0);
  CHECK(client.ask("ServerCheckRequest").code == 0);
  CHECK_FALSE(node.traffic->was_overloaded(1min));
  const auto refused = client.query();
  CHECK(refused.type == "ErrorResponse");
  CHECK(refused.code == 503);
  CHECK(refused.message == "the server is overloaded; retry later");
  CHECK(node.traffic->was_overloaded(1min));
  for (int query = 0; query < 100; ++query)
    client.query();
  const auto callers = node.traffic->most_affected();
  REQUIRE(callers.size() == 1);
  CHECK(callers[0].address == "127.0.0.1");
  node.time.pass(1min);
  CHECK_FALSE(node.traffic->was_overloaded(1min));
  node.time.pass(1min);
  CHECK(node.traffic->most_affected().empty());
}

TEST_CASE("SDK limits: a config read is held until the limit allows it") {
  limited_node node({.address_requests = 1,
                     .refusal_delay = 0ms,
                     .read_hold = 1h,
                     .hold_interval = 5ms},
                    {.calls = 1, .connection_calls = 1});
  sdk_client client(node);
  REQUIRE(client.stream->receive(20s));
  CHECK(client.query().code == none);
  auto held = std::async(std::launch::async, [&] { return client.query(); });
  CHECK(node.delaying(1));
  // The held call is no load, or this one would be queued behind it.
  CHECK(client.ask("ConfigPublishRequest").code == 503);
  node.time.pass(1s);
  CHECK(held.get().code == none);
}

TEST_CASE("SDK limits: a held read ends when its client has left") {
  limited_node node({.read_hold = 1h, .hold_interval = 5ms});
  common::traffic_rules rules;
  rules.points["ConfigQuery"] = {{0, 1s}};
  node.traffic->apply(rules);
  sdk_client client(node);
  REQUIRE(client.stream->receive(20s));
  auto held = std::async(std::launch::async, [&] { return client.query(); });
  CHECK(node.delaying(1));
  client.stream.reset();
  CHECK(held.get().code == 301);
}

TEST_CASE("SDK limits: a read is refused when its hold is over") {
  limited_node node(
      {.refusal_delay = 0ms, .read_hold = 30ms, .hold_interval = 5ms});
  common::traffic_rules rules;
  rules.points["ConfigQuery"] = {{0, 1ms}};
  node.traffic->apply(rules);
  sdk_client client(node);
  REQUIRE(client.stream->receive(20s));
  CHECK(client.query().code == 503);
}

TEST_CASE("SDK limits: a standalone node holds server checks until it opens") {
  limited_node node({.read_hold = 1h, .hold_interval = 5ms});
  sdk_client client(node);
  REQUIRE(client.stream->receive(20s));
  node.node->keep_closed(true);
  auto held = std::async(std::launch::async,
                         [&] { return client.ask("ServerCheckRequest"); });
  CHECK(node.delaying(1));
  CHECK(client.query().type == "ErrorResponse");
  node.node->keep_closed(false);
  CHECK(held.get().type == "ServerCheckResponse");
}

TEST_CASE("SDK limits: one address cannot take all delay slots") {
  using slot = common::traffic_control::delay_slot;
  const test::stepped_clock time;
  common::traffic_control traffic({.delayed_max = 4}, names, time);
  std::list<slot> taken;
  for (int i = 0; i < 3; ++i)
    CHECK(static_cast<bool>(taken.emplace_back(traffic, "127.0.0.2")));
  CHECK_FALSE(static_cast<bool>(slot(traffic, "127.0.0.2")));
  CHECK(static_cast<bool>(taken.emplace_back(traffic, "127.0.0.3")));
  CHECK_FALSE(static_cast<bool>(slot(traffic, "127.0.0.4")));
  taken.pop_front();
  CHECK(static_cast<bool>(slot(traffic, "127.0.0.2")));
}
