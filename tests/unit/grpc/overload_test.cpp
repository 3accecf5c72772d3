// Which calls a port refuses under overload.
#include <chrono>
#include <cstddef>
#include <string>
#include <thread>
#include <vector>

#include <boost/asio/awaitable.hpp>
#include <doctest/doctest.h>

#include "protocols/frontend/pipeline/grpc_api.hpp"
#include "protocols/transport/grpc/overload.hpp"
#include "tests/support/grpc_client.hpp"
#include "tests/unit/grpc/fixture.hpp"

using namespace muster;
using namespace muster::test;
using namespace std::chrono_literals;

namespace {

/// Starts one call per client in the list, and answers them when all have
/// arrived. Returns which of them were excess.
std::vector<bool> excess_of(rpc_fixture& server,
                            const std::vector<grpc_client*>& callers) {
  std::vector<std::jthread> threads;
  std::vector<bool> out;
  for (auto* const client : callers) {
    threads.emplace_back([client] { client->call(hang, "x"); });
    CHECK(server.wait_hanging(threads.size()));
    const std::lock_guard lock(server.mutex);
    out.push_back(server.hanging.back()->is_excess());
  }
  server.let_go();
  return out;
}

boost::asio::awaitable<result<std::string>>
respond_empty(pipeline::grpc_call& /*call*/, const rpc::unary_call& /*from*/) {
  co_return std::string();
}

} // namespace

TEST_CASE("overload needs both many calls and a long delay, and then ends") {
  const rpc::overload_rules rules;
  rpc::overload_detector detector(rules);
  const rpc::overload_detector::time_point start{1h};
  const auto late = start + rules.delay;
  const auto too_many = rules.connection_calls + 1;
  detector.observe(start, start + 1min, rules.calls - 1);
  detector.observe(start, late - 1ms, 100 * rules.calls);
  CHECK_FALSE(detector.is_excess(too_many, late));
  detector.observe(start, late, rules.calls);
  CHECK(detector.is_excess(too_many, late + rules.hold - 1ms));
  CHECK_FALSE(detector.is_excess(rules.connection_calls, late));
  CHECK_FALSE(detector.is_excess(too_many, late + rules.hold));
}

TEST_CASE("an overloaded port marks the calls beyond a connection's share") {
  rpc::server_settings settings;
  settings.overload = {
      .delay = 0ms, .calls = 3, .hold = 1h, .connection_calls = 1};
  rpc_fixture server(settings);
  grpc_client busy(server.port());
  grpc_client quiet(server.port());
  const std::vector callers{&busy, &busy, &quiet};
  CHECK(excess_of(server, callers) == std::vector{false, false, false});
  CHECK(excess_of(server, callers) == std::vector{false, true, false});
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
  settings.overload = {
      .delay = 0ms, .calls = 0, .hold = 1h, .connection_calls = 0};
  const auto server = rpc::server::start(
      settings,
      pipeline::serve_grpc(
          {&service, 1}, {node, common::authorizer({}, node), nullptr, nullptr,
                          std::make_shared<common::metrics_registry>()}),
      pool);
  REQUIRE(server);
  grpc_client client((*server)->port());
  const auto refused = client.call("/Test/Work", "").status;
  CHECK(refused.error_code() == grpc::StatusCode::RESOURCE_EXHAUSTED);
  CHECK(refused.error_message() == "the server is overloaded; retry later");
  CHECK(client.call("/Test/Health", "").status.ok());
}
