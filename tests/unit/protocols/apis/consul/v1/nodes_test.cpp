// Cluster members and callers as catalog nodes, and defaults of config entries.
#include <doctest/doctest.h>

#include <memory>
#include <string>

#include "actors/core/catalog/mapping.hpp"
#include "protocols/apis/consul/v1/base/json.hpp"
#include "protocols/apis/consul/v1/cluster/servers.hpp"
#include "tests/harness/support/consul_api.hpp"

namespace {
namespace nodes_test {

namespace v1 = muster::consul::v1;
using muster::node_id;
using muster::cluster::member_state;
using muster::test::consul_api;

constexpr const char* chosen_id = "adf4238a-882b-9ddc-4a9d-5b6758e4159e";

/// Members a, b and c. The first one leads, and the other two share a machine.
struct three_members : consul_api {
  muster::cluster::member_list members;
  v1::api_context settings[3];
  muster::common::params no_query;

  three_members() {
    for (std::uint16_t i = 0; i < 3; ++i) {
      members.all.push_back(
          {.id = node_id{i + 1U},
           .host = i == 0 ? "10.0.0.1" : "10.0.0.2",
           .http_port = static_cast<std::uint16_t>(8848 + i),
           .cluster_port = static_cast<std::uint16_t>(9849 + i),
           .state = member_state::up});
      settings[i].node_name = std::string(1, static_cast<char>('a' + i));
    }
    settle();
  }

  v1::call call_at(std::size_t i) {
    auto seen = std::make_shared<muster::cluster::member_list>(members);
    seen->self = members.all.at(i).id;
    v1::call c{settings[i], no_query};
    c.stored = table_snapshot;
    c.merged = muster::catalog::as_merged(table_snapshot);
    c.cluster = [seen] { return v1::cluster_view{seen, node_id{1}, {}}; };
    return c;
  }

  /// Fails if the members keep changing the catalog.
  void settle() {
    for (int round = 0;; ++round) {
      REQUIRE(round < 5);
      const auto before = index;
      for (std::size_t i = 0; i < members.all.size(); ++i)
        if (const auto wanted = v1::announce_server(call_at(i)))
          REQUIRE(change(*wanted).code == muster::errc::ok);
      if (index == before)
        return;
    }
  }

  /// The nodes of the `consul` service; critical ones with an exclamation mark.
  std::string servers() {
    settle();
    std::string out;
    for (const auto& each : table_snapshot->find_service("consul")->instances)
      out += each.on->name
             + (status_of(each) == muster::pb::CheckRecord::PASSING ? "" : "!");
    return out;
  }

  const muster::pb::HostRecord& node(const char* name) const {
    REQUIRE(table_snapshot->find_host(name));
    return *table_snapshot->find_host(name)->record;
  }
};

TEST_CASE_FIXTURE(three_members, "the consul service follows member states") {
  const std::pair<member_state, const char*> steps[] = {
      {member_state::suspicious, "abc"}, {member_state::down, "ab!c"},
      {member_state::starting, "ab!c"},  {member_state::up, "abc"},
      {member_state::draining, "ab!c"},  {member_state::up, "abc"}};
  for (const auto& [next, expected] : steps) {
    members.all[1].state = next;
    CHECK(servers() == expected);
  }
  members.all.pop_back();
  CHECK(servers() == "ab");
  CHECK_FALSE(table_snapshot->find_host("c"));
}

TEST_CASE_FIXTURE(three_members, "a shared node passes while a member is up") {
  settings[2].node_name = "b";
  CHECK(servers() == "ab");
  members.all[1].state = member_state::down;
  CHECK(servers() == "ab");
  members.all[2].state = member_state::down;
  CHECK(servers() == "ab!");
}

TEST_CASE_FIXTURE(three_members, "a dead member's machine keeps its sessions") {
  from = "10.0.0.2";
  ask("PUT", "/v1/agent/service/register", "", R"({"Name":"web"})");
  REQUIRE(ask("PUT", "/v1/session/create").status == 200);
  members.all[1].state = member_state::down;
  CHECK(servers() == "ab!c");
  CHECK_FALSE(table_snapshot->sessions().empty());
  const auto web = table_snapshot->find_service("web")->instances.at(0);
  CHECK(web.on->name == "b");
  CHECK(status_of(web) == muster::pb::CheckRecord::PASSING);
}

TEST_CASE_FIXTURE(three_members,
                  "a node follows its ID and metadata settings") {
  const auto derived = node("b").id();
  from = "10.0.0.2";
  ask("PUT", "/v1/agent/service/register", "", R"({"Name":"web"})");
  settings[1].node_id = chosen_id;
  settings[1].node_meta = {{"rack", "r1"}};
  settle();
  CHECK(node("b").id() == chosen_id);
  CHECK(node("b").meta().at("rack") == "r1");
  CHECK(v1::server_id(call_at(0), members.all[1]) == chosen_id);
  settings[1].node_id.clear();
  settings[1].node_meta.clear();
  settle();
  CHECK(node("b").id() == derived);
  CHECK_FALSE(node("b").meta().contains("rack"));
  CHECK(table_snapshot->find_service("web"));
}

TEST_CASE_FIXTURE(three_members, "a renamed member has one node") {
  settings[1].node_id = chosen_id;
  settle();
  settings[1].node_name = "x";
  CHECK(servers() == "acx");
  CHECK(node("x").id() == chosen_id);
  settings[1].node_name = "y";
  settings[1].node_id.clear();
  CHECK(servers() == "acy");
}

TEST_CASE_FIXTURE(three_members, "a member never takes another node's ID") {
  settings[1].node_id = settings[2].node_id = chosen_id;
  const auto at_the_same_time = v1::announce_server(call_at(2));
  REQUIRE(change(v1::announce_server(call_at(1)).value()).code
          == muster::errc::ok);
  CHECK(change(at_the_same_time.value()).code != muster::errc::ok);
  CHECK(servers() == "abc");
  CHECK(node("b").id() == chosen_id);
  CHECK(v1::node_id_conflict(call_at(1)).empty());
  CHECK(v1::node_id_conflict(call_at(2)) == "b");
}

TEST_CASE_FIXTURE(consul_api, "callers find their own node while it is empty") {
  from = "10.0.0.7";
  const auto id = muster::catalog::implicit_host(from).id();
  for (const auto* route : {"/v1/catalog/node/", "/v1/catalog/node-services/",
                            "/v1/internal/ui/node/"}) {
    CAPTURE(route);
    CHECK(ask("GET", route, "10-0-0-7").body.contains(R"("10.0.0.7")"));
    CHECK(ask("GET", route, id).body.contains(R"("10.0.0.7")"));
    CHECK_FALSE(ask("GET", route, "10-0-0-8").body.contains("Address"));
  }
  CHECK(ask("GET", "/v1/health/node/", "10-0-0-7").body.contains("serfHealth"));
  CHECK(table_snapshot->hosts().empty());
}

TEST_CASE_FIXTURE(consul_api, "a malformed intention ID is not a missing one") {
  constexpr const char* route = "/v1/connect/intentions/";
  CHECK(ask("GET", route, "hello").status == 400);
  CHECK(ask("DELETE", route, "hello").status == 500);
  CHECK(ask("GET", route, chosen_id).status == 404);
}

TEST_CASE_FIXTURE(consul_api, "config entries come back with their defaults") {
  const struct {
    std::string entry, fields, expected;
  } rows[] = {
      {"ingress-gateway/a", R"("Name":"a","Defaults":{"MaxConnections":7})",
       R"({"MaxConnections":7,"MaxPendingRequests":0,"MaxConcurrentRequests":0})"},
      {"ingress-gateway/a", R"("Name":"a","Defaults":{})",
       R"("Defaults":{"MaxConnections":0,)"},
      {"ingress-gateway/a",
       R"("Name":"a","Listeners":[{"Port":1},{"Protocol":"HTTP"}])",
       R"([{"Port":1,"Protocol":"tcp"},{"Protocol":"http"}])"},
      {"http-route/a",
       R"("Name":"a","Rules":[{"Matches":[{"Method":"get"}],"Services":[{"Weight":0}]}])",
       R"([{"Method":"GET","Path":{"Match":"prefix","Value":"/"}}],"Services":[{"Weight":1}])"},
      {"jwt-provider/a", R"("Name":"a")", R"("ClockSkewSeconds":30)"},
      {"proxy-defaults/global", R"("Mode":"direct")", R"("Name":"global")"}};
  for (const auto& row : rows) {
    const auto kind_name = row.entry.substr(0, row.entry.find('/'));
    REQUIRE(ask("PUT", "/v1/config", "",
                R"({"Kind":")" + kind_name + "\"," + row.fields + '}')
                .status
            == 200);
    const auto body = ask("GET", "/v1/config/", row.entry).body;
    CHECK_MESSAGE(body.contains(row.expected), body);
    CHECK(ask("PUT", "/v1/config", "", body).status == 200);
  }
}

} // namespace nodes_test
} // namespace
