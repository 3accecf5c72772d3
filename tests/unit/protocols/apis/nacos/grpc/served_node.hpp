#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <utility>

#include <doctest/doctest.h>

#include <boost/json/object.hpp>
#include <boost/json/parse.hpp>

#include "actors/runtime/node/node.hpp"
#include "protocols/apis/nacos/grpc/payload.hpp"
#include "protocols/apis/nacos/grpc/sdk_server.hpp"
#include "storage/memory/memory_store.hpp"

/// An SDK listener on a node in memory, without accounts.
namespace muster::test::served {

inline constexpr auto unary = "/Request/request";
inline constexpr auto bidi = "/BiRequestStream/requestBiStream";
inline constexpr std::chrono::seconds deadline{20};

template <class F>
void wait(F&& condition) {
  const auto until = std::chrono::steady_clock::now() + deadline;
  while (!condition()) {
    REQUIRE(std::chrono::steady_clock::now() < until);
    std::this_thread::yield();
  }
}

/// A node and a server, started and stopped in their order.
struct served_node {
  explicit served_node(nacos::remote::sdk_server_settings settings = {},
                       distro::record_file* journal = nullptr,
                       const muster::clock& time = system_clock()) {
    runtime::node_options options;
    options.journal.file = journal;
    options.facts.partitions = 4;
    options.facts.advertised_ip = "127.0.0.1";
    node.emplace(options, logs, tables, time);
    REQUIRE(node->start());
    wait([&] { return node->state() == api::node_state::serving; });
    settings.address = "127.0.0.1";
    settings.port = 0;
    auto opened =
        nacos::remote::sdk_server::open(*node, node->system(), settings);
    REQUIRE(opened);
    sdk = std::move(*opened);
  }
  ~served_node() {
    sdk->stop(std::chrono::milliseconds{100});
    sdk.reset();
    node->stop();
  }

  storage::memory_log_store logs;
  storage::memory_state_store tables;
  std::optional<runtime::node> node;
  std::unique_ptr<nacos::remote::sdk_server> sdk;
};

struct message {
  std::string type;
  boost::json::object body;
};

inline message read(const std::string& bytes) {
  const auto wire = nacos::remote::parse_envelope(bytes);
  REQUIRE(wire);
  return {std::string{wire->type}, boost::json::parse(wire->body).as_object()};
}

} // namespace muster::test::served
