// Who may send which message, by accounts that a node has.
#include <doctest/doctest.h>

#include <chrono>
#include <memory>
#include <string>
#include <thread>

#include "actors/runtime/node/node.hpp"
#include "protocols/apis/nacos/codec/json_fields.hpp"
#include "protocols/apis/nacos/grpc/message_table.hpp"
#include "protocols/apis/nacos/grpc/payload.hpp"
#include "protocols/apis/nacos/grpc/resources.hpp"
#include "protocols/apis/nacos/grpc/sdk_server.hpp"
#include "storage/memory/memory_store.hpp"
#include "tests/harness/support/grpc_client.hpp"

using namespace muster;
using namespace muster::nacos::remote;
using common::resource;

namespace {

using names = std::vector<std::string>;

names named(resource kind, std::string_view body) {
  const auto parsed = common::parse_json(body, nacos::client_json);
  REQUIRE(parsed);
  return resources_of(kind, **parsed);
}

/// A node in memory that has accounts, of nobody.
class knowing_node final : public api::node {
public:
  knowing_node() {
    REQUIRE(node_.start());
    REQUIRE(node_.wait_serving(std::chrono::seconds(20)));
  }
  ~knowing_node() override { node_.stop(); }

  access::directory_ptr accounts() const override { return known_; }

  caf::actor_system& system() override { return node_.system(); }
  const muster::clock& time() const override { return node_.time(); }
  const api::node_facts& facts() const override { return node_.facts(); }
  api::node_state state() const override { return node_.state(); }
  api::member_list_ptr members() const override { return node_.members(); }
  const api::config_index& configs() const override { return node_.configs(); }
  const api::service_directory& services() const override {
    return node_.services();
  }
  api::replica_actor replica(partition_id p) const override {
    return node_.replica(p);
  }
  api::state_actor tables(partition_id p) const override {
    return node_.tables(p);
  }
  result<void> set_log_level(std::string_view name) override {
    return node_.set_log_level(name);
  }
  api::namespaces_actor namespaces() const override {
    return node_.namespaces();
  }
  result<api::connection_actor>
  connect(api::client_info info, std::shared_ptr<api::push_sink> to) override {
    return node_.connect(std::move(info), std::move(to));
  }

private:
  static runtime::node_options options() {
    runtime::node_options out;
    out.facts.partitions = 2;
    out.facts.advertised_ip = "127.0.0.1";
    return out;
  }

  storage::memory_log_store logs_;
  storage::memory_state_store tables_;
  runtime::node node_{options(), logs_, tables_, system_clock()};
  const access::directory_ptr known_ =
      std::make_shared<access::directory>(std::vector<access::principal_ptr>{});
};

} // namespace

TEST_CASE("access: messages name resources as requests over HTTP do") {
  CHECK(named(resource::config, R"({"dataId":"a","group":"g","tenant":"dev"})")
        == names{"dev:g:config/a"});
  CHECK(named(resource::config, "{}") == names{"public:*:config/*"});
  CHECK(named(resource::config_list,
              R"({"configListenContexts":[{"tenant":"b"},{"tenant":""},7,)"
              R"({"tenant":"b","group":"g"}]})")
        == names{"b:*:config/*", "public:*:config/*"});
  CHECK(named(resource::config_list, "{}") == names{"public:*:config/*"});
  CHECK(named(resource::config_pattern, R"({"groupKeyPattern":"dev>>g>>a*"})")
        == names{"dev:*:config/*"});
  CHECK(named(resource::naming, R"({"serviceName":"s","namespace":"dev"})")
        == names{"dev:DEFAULT_GROUP:naming/s"});
  CHECK(named(resource::naming_group, R"({"serviceName":"s","groupName":"g"})")
        == names{"public:g:naming/*"});
  CHECK(named(resource::naming_pattern, R"({"groupKeyPattern":">>g>>a*"})")
        == names{"public:*:naming/*"});
  for (const auto& row : message_types())
    if (row.needs.what != common::action::none
        && row.needs.of != resource::fixed)
      CHECK_FALSE(named(row.needs.of, "{}").empty());
}

TEST_CASE("access: a message passes if the node's accounts allow it") {
  knowing_node node;
  sdk_server_settings settings;
  settings.address = "127.0.0.1";
  settings.port = 0;
  settings.auth.open = true;
  const std::vector<access::policy> anonymous{
      {access::pattern::glob("public:g:config/*"), {access::action::read}}};
  settings.auth.nobody = std::make_shared<access::principal>(access::principal{
      .name = {},
      .unbounded = false,
      .roles = {std::make_shared<access::role>("r", anonymous)},
      .within = {}});
  auto sdk = sdk_server::open(node, node.system(), settings);
  REQUIRE(sdk);
  test::grpc_client wire((*sdk)->port());
  const auto stream = wire.open("/BiRequestStream/requestBiStream");
  stream->send(encode_envelope("ConnectionSetupRequest", "{}", "10.0.0.7"));
  const auto code = [&](std::string_view type, const std::string& body) {
    const auto answer =
        wire.call("/Request/request", encode_envelope(type, body));
    REQUIRE(answer.status.ok());
    const auto at = answer.bytes.find(R"("errorCode":)");
    REQUIRE(at != answer.bytes.npos);
    return std::stoi(answer.bytes.substr(at + 12));
  };
  const auto until =
      std::chrono::steady_clock::now() + std::chrono::seconds(20);
  while (code("HealthCheckRequest", "{}") != 0) {
    REQUIRE(std::chrono::steady_clock::now() < until);
    std::this_thread::yield();
  }
  const std::string allowed = R"({"dataId":"a","group":"g","content":"x"})";
  const std::string other = R"({"dataId":"a","group":"h","content":"x"})";
  CHECK(code("ConfigQueryRequest", allowed) == 300); // there is none
  CHECK(code("ConfigQueryRequest", other) == 403);
  CHECK(code("ConfigPublishRequest", allowed) == 403);
  CHECK(code("ServiceListRequest", "{}") == 403);
  (*sdk)->stop(std::chrono::milliseconds(100));
}
