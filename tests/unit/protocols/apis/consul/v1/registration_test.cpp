// Host names as addresses, new IDs of nodes, and the fields of newer clients.
#include <doctest/doctest.h>

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "actors/core/catalog/mapping.hpp"
#include "protocols/apis/consul/v1/base/json.hpp"
#include "tests/harness/support/consul_api.hpp"

namespace {
namespace registration_test {

namespace v1 = muster::consul::v1;

constexpr const char* old_id = "11111111-2222-4333-8444-555555555555";
constexpr const char* new_id = "66666666-7777-4888-8999-000000000000";

std::string node_json(const std::string& name, const std::string& id,
                      const std::string& more = "") {
  return R"({"Address":"10.0.0.40","Node":")" + name + R"(","ID":")" + id + '"'
         + more + '}';
}

struct registrations : muster::test::consul_api {
  reply to_agent(const std::string& fields) {
    return ask("PUT", "/v1/agent/service/register", "",
               R"({"Name":"web",)" + fields + '}');
  }
  reply to_catalog(std::string_view body) {
    return ask("PUT", "/v1/catalog/register", "", body);
  }
  std::string id_of(const char* node) const {
    const auto host = table_snapshot->find_host(node);
    return host ? host->record->id() : "none";
  }
};

TEST_CASE_FIXTURE(registrations, "only a short name stands for its caller") {
  from = "10.0.0.7";
  std::string resolved;
  api_context.resolve = [&](const std::string&) -> muster::result<std::string> {
    if (resolved.empty())
      return muster::fail(muster::errc::not_found, "no such host");
    return resolved;
  };
  const auto shown_in_nacos = [this](const std::string& address) {
    REQUIRE(to_agent(R"("Address":")" + address + '"').status == 200);
    return std::string(muster::catalog::ip_of(
        table_snapshot->find_service("web")->instances.at(0)));
  };
  CHECK(shown_in_nacos("3f2a9c") == "10.0.0.7");
  CHECK(shown_in_nacos("localhost.localdomain") == "10.0.0.7");
  CHECK(shown_in_nacos("db7.test") == "db7.test");
  resolved = "10.0.0.8";
  CHECK(shown_in_nacos("db7.test") == "10.0.0.8");
  resolved.clear();
  CHECK(shown_in_nacos("db7.test") == "10.0.0.8");
}

TEST_CASE_FIXTURE(registrations, "an external node can get a new ID") {
  REQUIRE(to_catalog(node_json("db1", old_id, R"(,"Service":{"Service":"db"})"))
              .status
          == 200);
  SUBCASE("that no node has") {}
  SUBCASE("that another node has, which is thereby renamed") {
    REQUIRE(to_catalog(node_json("db2", new_id)).status == 200);
  }
  CHECK(to_catalog(node_json("db1", new_id)).status == 200);
  CHECK(id_of("db1") == new_id);
  CHECK(id_of("db2") == "none");
  CHECK(table_snapshot->find_service("db"));
}

TEST_CASE_FIXTURE(registrations, "a node with a live agent keeps its ID") {
  REQUIRE(to_catalog(
              node_json("db1", old_id,
                        R"(,"Check":{"Name":"serfHealth","Status":"passing"})"))
              .status
          == 200);
  CHECK(to_catalog(node_json("db1", new_id)).body.contains("is reserved"));
  CHECK(id_of("db1") == old_id);
}

TEST_CASE_FIXTURE(registrations, "a transaction can give a node a new ID") {
  REQUIRE(to_catalog(node_json("db1", old_id)).status == 200);
  const auto stored = table_snapshot->find_host("db1")->record->modify_index();
  const auto transact = [this](std::uint64_t expected, const std::string& key) {
    return ask("PUT", "/v1/txn", "",
               R"([{"Node":{"Verb":"cas","Node":)"
                   + node_json("db1", new_id,
                               R"(,"ModifyIndex":)" + std::to_string(expected))
                   + R"(}},{"KV":{"Key":"a","Verb":")" + key + "\"}}]");
  };
  CHECK(transact(stored + 1, "set").body.contains(R"("OpIndex":0)"));
  CHECK(transact(stored, "get").body.contains(R"("OpIndex":1)"));
  CHECK(id_of("db1") == old_id);
  const auto results =
      v1::objects_of(v1::parse_object(transact(stored, "set").body), "Results");
  REQUIRE(results.size() == 2);
  CHECK(muster::string_at(results[0], {"Node", "ID"}) == new_id);
  CHECK(id_of("db1") == new_id);
}

TEST_CASE_FIXTURE(registrations, "a service has named ports") {
  const std::string ports =
      R"("Ports":[{"Name":"metrics","Port":90,"Default":false},)"
      R"({"Name":"http","Port":80,"Default":true}])";
  REQUIRE(to_agent(ports + R"(,"Connect":{"SidecarService":{}})").status
          == 200);
  for (const auto* route : {"/v1/agent/service/", "/v1/health/service/"}) {
    const auto body = ask("GET", route, "web").body;
    CHECK_MESSAGE(body.contains(ports), body);
    const bool has_default_port = body.contains(R"(,"Port":80,"Proxy")")
                                  || body.contains(R"(,"Port":80,"Datac)");
    CHECK_MESSAGE(has_default_port, body);
  }
  const auto flat = ask("GET", "/v1/catalog/service/", "web").body;
  CHECK(flat.contains("\"Service" + ports.substr(1)));
  CHECK(flat.contains(R"("ServicePort":80)"));
  CHECK(ask("GET", "/v1/agent/service/", "web-sidecar-proxy")
            .body.contains(R"("LocalServicePort":80)"));
  CHECK(to_agent(ports + R"(,"Port":80)").status == 200);
  CHECK(to_agent(ports + R"(,"Port":90)").body.contains("Cannot set both"));
}

TEST_CASE_FIXTURE(registrations, "newer fields are accepted or explained") {
  const std::string empty =
      R"("Ports":null,"AI":null,"Proxy":{"LocalServicePorts":[],)"
      R"("Upstreams":[{"DestinationName":"db","DestinationPort":""}]})";
  CHECK(to_agent(empty).status == 200);
  CHECK(to_catalog(node_json("db1", old_id,
                             R"(,"Service":{"Service":"db",)" + empty + '}'))
            .status
        == 200);
  const std::pair<const char*, const char*> faults[] = {
      {R"("Ports":[{"Name":" ","Port":1}])", "cannot be empty"},
      {R"("Ports":[{"Name":"a"}])", "must be non-zero"},
      {R"("Ports":[{"Name":"a","Port":65536}])", "at most 65535"},
      {R"("Ports":[{"Name":"a","Port":1}])", "must be marked as Default"},
      {R"("Ports":[{"Name":"a","Port":1},{"Name":"a","Port":2}])", "unique"},
      {R"("Ports":[{"Name":"a","Port":1,"Default":true},)"
       R"({"Name":"b","Port":1,"Default":true}])",
       "Only one port"},
      {R"("Kind":"mesh-gateway","Ports":[{}])", "set for a mesh-gateway"},
      {R"("AI":{})", "Consul Enterprise"},
      {R"("Proxy":{"LocalServicePorts":[{}]})", "Consul Enterprise"},
      {R"("Proxy":{"Upstreams":[{"DestinationPort":"a"}]})",
       "Consul Enterprise"}};
  for (const auto& [fields, fault] : faults) {
    const auto response = to_agent(fields);
    CHECK(response.status == 400);
    CHECK_MESSAGE(response.body.contains(fault), response.body);
  }
}

} // namespace registration_test
} // namespace
