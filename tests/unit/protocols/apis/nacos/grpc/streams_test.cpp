// The server's list of SDK connections, and how it asks SDKs to move.
#include <doctest/doctest.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "tests/harness/support/grpc_client.hpp"
#include "tests/unit/protocols/apis/nacos/grpc/served_node.hpp"

using namespace muster;
using namespace muster::nacos::remote;
using namespace muster::test::served;
using namespace std::chrono_literals;

namespace {

/// A client whose stream ends with this.
struct guest {
  explicit guest(served_node& node, const char* labels = "{}",
                 const std::string& version = "v1")
      : wire(node.sdk->port()), stream(wire.open(bidi)) {
    stream->send(encode_envelope("ConnectionSetupRequest",
                                 R"({"clientVersion":")" + version
                                     + R"(","labels":)" + labels + '}'));
    // A reset waits for the first call.
    wait([&] {
      const auto answer =
          wire.call(unary, encode_envelope("HealthCheckRequest", "{}"));
      return read(answer.bytes).type == "HealthCheckResponse";
    });
  }
  /// Where it was asked to go.
  std::string target() {
    const auto bytes = stream->receive();
    REQUIRE(bytes);
    const auto reset = read(*bytes);
    REQUIRE(reset.type == "ConnectResetRequest");
    if (!reset.body.contains("serverIp"))
      return {};
    return std::string{reset.body.at("serverIp").as_string()} + ':'
           + std::string{reset.body.at("serverPort").as_string()};
  }

  test::grpc_client wire;
  std::unique_ptr<test::bidi_client> stream;
};

} // namespace

TEST_CASE("clients are listed with the details that they reported") {
  served_node node;
  const auto streams = node.sdk->streams();
  CHECK(streams->rows().empty());
  const auto before = system_clock().wall();
  guest one(node, R"({"source":"sdk","AppName":"shop"})");
  guest server(node, R"({"source":"cluster"})");
  CHECK(streams->counts().all == 2);
  CHECK(streams->counts().sdks == 1);
  auto rows = streams->rows();
  REQUIRE(rows.size() == 2);
  std::ranges::sort(rows, {}, [](const auto& r) { return r.info.app; });
  const auto& row = rows.back();
  CHECK(row.info.app == "shop");
  CHECK(row.info.version == "v1");
  CHECK(row.info.remote_address == "127.0.0.1");
  CHECK(row.local_port == node.sdk->port());
  CHECK(row.info.connection_id.ends_with('_' + row.remote_port));
  CHECK(row.since >= before - 1s);
  CHECK(row.active >= row.since - 2s);
  CHECK(row.active <= system_clock().wall() + 1s);
}

TEST_CASE("shedding moves only the clients above the target count") {
  served_node node;
  const auto streams = node.sdk->streams();
  guest a(node);
  guest b(node);
  guest c(node);
  guest server(node, R"({"source":"cluster"})");
  const std::vector<std::string> targets{"10.0.0.1:8848", "10.0.0.2:8848"};
  CHECK(streams->shed(3, targets) == 0);
  CHECK(streams->shed(2, targets) == 1);
  // That one is on its way.
  CHECK(streams->shed(2, targets) == 0);
  CHECK(streams->shed(0, targets) == 2);
  std::vector<std::string> sent{a.target(), b.target(), c.target()};
  std::ranges::sort(sent);
  CHECK(sent
        == std::vector<std::string>{"10.0.0.1:8848", "10.0.0.1:8848",
                                    "10.0.0.2:8848"});
  CHECK(streams->shed(0, {}) == 0);
}

TEST_CASE("a draining node names no member to SDKs that would try no other") {
  served_node node;
  guest java(node, "{}", "Nacos-Java-Client:v3.1.0");
  guest go(node, "{}", "Nacos-Go-Client:v2.3.5");
  guest python(node, "{}", "Nacos-Python-Client:v3.2.0");
  const std::vector<std::string> targets{"10.0.0.1:8848"};
  std::string expected = targets[0];
  SUBCASE("serving") {}
  SUBCASE("draining") {
    node.node->drain();
    expected = "any-member.invalid:8848";
  }
  CHECK(node.sdk->streams()->shed(0, targets) == 3);
  CHECK(java.target() == targets[0]);
  CHECK(go.target() == expected);
  CHECK(python.target() == expected);
}

TEST_CASE("a Go SDK that was asked to move cannot listen on the old node") {
  // The refusal ends after a while, so the test stops the node's clock.
  struct stopped_clock final : muster::clock {
    wall_time wall() const override { return system_clock().wall(); }
    steady_time steady() const override {
      const auto at = stopped_at.load();
      return at == steady_time{} ? system_clock().steady() : at;
    }
    std::atomic<steady_time> stopped_at{};
  } time;
  served_node node({}, nullptr, time);
  guest java(node, "{}", "Nacos-Java-Client:v3.1.0");
  guest go(node, "{}", "Nacos-Go-Client:v2.3.5");
  const auto listens = [](guest& sdk) {
    const auto response =
        read(sdk.wire
                 .call(unary, encode_envelope("ConfigBatchListenRequest",
                                              R"({"configListenContexts":[]})"))
                 .bytes);
    REQUIRE(response.type == "ConfigChangeBatchListenResponse");
    return response.body.at("success").as_bool();
  };
  CHECK(listens(go));
  time.stopped_at = time.steady();
  CHECK(node.sdk->streams()->shed(0, {}) == 2);
  CHECK(listens(java));
  CHECK_FALSE(listens(go));
  time.stopped_at = time.steady() + 2s;
  CHECK(listens(go));
}

TEST_CASE("a server can wait until its clients have gone by themselves") {
  served_node node;
  node.sdk->wait_empty(1h);
  const auto streams = node.sdk->streams();
  std::optional<guest> one(std::in_place, node);
  const auto begun = std::chrono::steady_clock::now();
  node.sdk->wait_empty(50ms);
  CHECK(std::chrono::steady_clock::now() - begun >= 50ms);
  CHECK(streams->shed(0, {}) == 1);
  CHECK(one->target().empty());
  one.reset();
  node.sdk->wait_empty(1h);
  CHECK(streams->counts().all == 0);
}
