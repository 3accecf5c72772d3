// What recorded exchanges cannot show: other hosts, other times, other doors.
#include <doctest/doctest.h>

#include "protocols/apis/consul/v1/base/documents.hpp"
#include "protocols/apis/consul/v1/base/json.hpp"
#include "tests/harness/support/consul_api.hpp"

using namespace muster::consul::v1;
using namespace std::chrono_literals;
using muster::test::consul_api;

namespace {

constexpr std::string_view register_service = "/v1/agent/service/register";

struct guarded_api : consul_api {
  guarded_api() {
    api_context.acl_enabled = true;
    api_context.otherwise = muster::consul::acl::default_policy::deny;
    become(ask("PUT", "/v1/acl/bootstrap"));
  }
  void become(const reply& made) {
    REQUIRE(made.status == 200);
    secret = muster::string_at(parse_object(made.body), "SecretID");
  }
};

} // namespace

TEST_CASE_FIXTURE(consul_api,
                  "a caller's node exists while anything is registered on it") {
  from = "10.0.0.7";
  ask("PUT", register_service, "", R"({"Name":"web"})");
  const auto session = muster::string_at(
      parse_object(ask("PUT", "/v1/session/create").body), "ID");
  ask("PUT", "/v1/agent/service/deregister/", "web");
  CHECK(table_snapshot->find_host("10-0-0-7"));
  ask("PUT", "/v1/session/destroy/", session);
  CHECK_FALSE(table_snapshot->find_host("10-0-0-7"));
}

TEST_CASE_FIXTURE(
    consul_api,
    "a host reaches another one's instance only if there is no doubt") {
  for (const auto* host : {"10.0.0.1", "10.0.0.2"}) {
    from = host;
    ask("PUT", register_service, "", R"({"Name":"web"})");
  }
  from = "10.0.0.3";
  CHECK(ask("PUT", "/v1/agent/service/deregister/", "web").status == 404);
  from = "10.0.0.1";
  CHECK(ask("PUT", "/v1/agent/service/deregister/", "web").status == 200);
  REQUIRE(table_snapshot->find_service("web"));
  CHECK(table_snapshot->find_service("web")->instances.at(0).on->name
        == "10-0-0-2");
  // A stop script that runs twice, or a heartbeat of who was removed.
  CHECK(ask("PUT", "/v1/agent/service/deregister/", "web").status == 404);

  ask("PUT", register_service, "", R"({"Name":"db","Address":"10.0.1.9"})");
  from = "10.0.0.3"; // the same client, through another balancer
  CHECK(ask("PUT", "/v1/agent/service/deregister/", "db").status == 200);
  CHECK_FALSE(table_snapshot->find_service("db"));
}

TEST_CASE_FIXTURE(consul_api,
                  "a restore moves no index back, and locks stay locks") {
  const auto session = muster::string_at(
      parse_object(ask("PUT", "/v1/session/create").body), "ID");
  ask("PUT", "/v1/kv/", "a?acquire=" + session, "old");
  const auto file = ask("GET", "/v1/snapshot").body;
  ask("PUT", "/v1/session/destroy/", session);
  ask("PUT", "/v1/kv/", "b", "new");
  const auto before = index;
  REQUIRE(ask("PUT", "/v1/snapshot", "", file).status == 200);
  for (const auto* target : {"a", "b", "?recurse"})
    CHECK(ask("GET", "/v1/kv/", target).index > before);
  CHECK(ask("GET", "/v1/kv/", "?keys").body == R"(["a"])");
  CHECK(table_snapshot->keys().find("a")->record.session() == session);
  ask("PUT", "/v1/session/destroy/", session);
  CHECK(table_snapshot->keys().find("a")->record.session().empty());
}

TEST_CASE_FIXTURE(consul_api,
                  "lists of the console and the mesh take filters") {
  ask("PUT", register_service, "", R"({"Name":"web","Port":80})");
  ask("PUT", "/v1/config", "",
      R"({"Kind":"service-defaults","Name":"web","Meta":{"a":"80"}})");
  ask("POST", "/v1/connect/intentions", "",
      R"({"SourceName":"a","DestinationName":"b","Action":"deny","Meta":{"a":"80"}})");
  const std::pair<const char*, std::string> rows[] = {
      {"/v1/internal/ui/nodes", "?filter=Services.Port==80"},
      {"/v1/internal/ui/services", "?filter=InstanceCount==1"},
      {"/v1/config/", "service-defaults?filter=Meta.a==80"},
      {"/v1/connect/intentions", "?filter=Meta.a==80"},
      {"/v1/agent/members", "?filter=Tags.role==consul"}};
  for (const auto& row : rows) {
    CAPTURE(row.first);
    CHECK(ask("GET", row.first, row.second).body.starts_with("[{"));
    CHECK(ask("GET", row.first, row.second + '0').body == "[]");
    CHECK(ask("GET", row.first, row.second + "+and+No==1").status == 500);
  }
}

TEST_CASE_FIXTURE(consul_api, "not-found responses match Consul's") {
  ask("PUT", "/v1/catalog/register", "",
      R"({"Node":"n","Address":"10.0.0.1"})");
  CHECK(ask("GET", "/v1/catalog/node-services/", "n")
            .body.ends_with(R"(},"Services":null})"));
  const auto failed = ask("PUT", "/v1/txn", "", R"([
      {"KV":{"Verb":"get","Key":"a\"b"}},
      {"Check":{"Verb":"set","Check":{"Node":"n","CheckID":"c","ServiceID":"s"}}}])");
  const auto errors = objects_of(parse_object(failed.body), "Errors");
  CHECK(muster::string_at(errors.at(0), "What")
        == R"(key "a\"b" doesn't exist)");
  CHECK(muster::string_at(errors.at(1), "What")
        == "Missing service registration");
}

TEST_CASE_FIXTURE(guarded_api, "a write based on a stale snapshot is not "
                               "applied") {
  const auto before = table_snapshot;
  CHECK(ask("PUT", "/v1/acl/policy", "", R"({"Name":"p"})").status == 200);
  table_snapshot = before;
  CHECK(ask("PUT", "/v1/acl/policy", "", R"({"Name":"p"})")
            .body.contains("was modified concurrently"));
  CHECK(changed.rows().empty());
}

TEST_CASE_FIXTURE(guarded_api, "a token expires") {
  become(ask("PUT", "/v1/acl/token", "", R"({"ExpirationTTL":"2m"})"));
  // A clock that was wrong for a moment leaves no trace.
  now += 1h;
  CHECK(ask("GET", "/v1/catalog/nodes").body == "ACL not found");
  now += 119s - 1h;
  CHECK(ask("GET", "/v1/catalog/nodes").status == 200);
  now += 1s;
  CHECK(ask("GET", "/v1/catalog/nodes").body == "ACL not found");
}

TEST_CASE_FIXTURE(guarded_api, "reusing an ID cannot bypass ACLs") {
  ask("PUT", register_service, "", R"({"Name":"db","Check":{"TTL":"5s"}})");
  become(ask("PUT", "/v1/acl/token", "",
             R"({"ServiceIdentities":[{"ServiceName":"web"}]})"));
  CHECK(ask("PUT", register_service, "", R"({"Name":"web"})").status == 200);
  for (
      const auto* body :
      {R"({"Name":"web","ID":"db"})",
       R"({"Name":"web","Check":{"CheckID":"service:db","TTL":"5s"}})",
       R"({"Name":"web","Check":{"CheckID":"serfHealth","TTL":"5s"}})",
       R"({"Name":"web","Kind":"connect-proxy","Port":1,"Proxy":{"DestinationServiceName":"db"}})"})
    CHECK_MESSAGE(ask("PUT", register_service, "", body).status == 403, body);
  CHECK(
      ask("PUT", "/v1/txn", "",
          R"([{"Service":{"Verb":"delete","Node":"muster-127-0-0-1","Service":{"ID":"db","Service":"web"}}}])")
          .status
      == 409);
}

TEST_CASE_FIXTURE(consul_api, "Consul's API does not bypass accounts") {
  CHECK(ask("GET", "/v1/agent/monitor").status == 200);
  api_context.has_accounts = true;
  for (const bool has_acls : {false, true}) {
    api_context.acl_enabled = has_acls;
    CHECK(ask("GET", "/v1/agent/monitor").status == 403);
    CHECK(ask("DELETE", "/v1/operator/raft/peer", "?id=x").status == 403);
  }
  CHECK(ask("PUT", "/v1/acl/bootstrap").status == 403);
}

TEST_CASE_FIXTURE(guarded_api, "a handler cannot skip the check of its row") {
  const auto status_of = [this](right needs, reply (*handle)(call&)) {
    return ask(endpoint{"PUT", "/v1/example", handle, needs}, {}, {}).status;
  };
  const auto unchecked = [](call&) { return json_reply("[1]"); };
  const auto as_reader = [](call& c) {
    c.require(action::read, kind::key, "a");
    return json_reply("[1]");
  };
  CHECK(status_of(reads(kind::key), unchecked) == 500);
  CHECK(status_of(writes(kind::key), unchecked) == 500);
  CHECK(status_of(reads(kind::key), as_reader) == 200);
  CHECK(status_of(writes(kind::key), as_reader) == 500);
  CHECK(status_of(reads(kind::key), [](call&) { return json_reply("[]"); })
        == 200);
}

TEST_CASE_FIXTURE(guarded_api, "policies and queries are found by name") {
  CHECK(ask("PUT", "/v1/acl/policy", "", R"({"Name":"Web"})").status == 200);
  CHECK(ask("PUT", "/v1/acl/policy", "", R"({"Name":"wEB"})").status == 500);
  for (const auto* name : {"web", "global-management"})
    CHECK(ask("GET", "/v1/acl/policy/name/", name).status == 200);
  CHECK(ask("GET", "/v1/acl/policy/name/", "we").status == 404);

  const auto add_query = [&](const std::string& name, const std::string& type) {
    return ask("POST", "/v1/query", "",
               R"({"Service":{"Service":"s"},"Name":")" + name
                   + R"(","Template":{"Type":")" + type + "\"}}")
        .status;
  };
  CHECK(add_query("geo", "name_prefix_match") == 200);
  CHECK(add_query("GEO", "") == 500);
  CHECK(add_query("geo-db", "") == 200);
  CHECK(add_query("geo-db", "name_prefix_match") == 500);
}

TEST_CASE_FIXTURE(consul_api, "intentions are found from both of their ends") {
  const std::string routes = "/v1/connect/intentions/";
  ask("PUT", routes + "exact", "?source=*&destination=*",
      R"({"Action":"deny"})");
  const auto made =
      ask("POST", "/v1/connect/intentions", "",
          R"({"SourceName":"a","DestinationName":"b","Action":"allow"})");
  CHECK(ask("GET", routes, muster::string_at(parse_object(made.body), "ID"))
            .status
        == 200);
  const auto is_allowed = [&](std::string_view query) {
    return muster::flag_at(
        parse_object(ask("GET", routes + "check", query).body), "Allowed");
  };
  CHECK(is_allowed("?source=a&destination=b"));
  CHECK_FALSE(is_allowed("?source=A&destination=b"));
  const auto matches = [&](const std::string& by, const std::string& name) {
    const auto found =
        ask("GET", routes + "match", "?by=" + by + "&name=" + name);
    return objects_of(parse_object(found.body), name).size();
  };
  CHECK(matches("source", "a") == 2);
  CHECK(matches("destination", "b") == 2);
  CHECK(matches("destination", "a") == 1);
}

TEST_CASE_FIXTURE(consul_api, "a sidecar is found and removed by its service") {
  ask("PUT", register_service, "",
      R"({"Name":"web","Port":80,"Connect":{"SidecarService":{}}})");
  CHECK(ask("GET", "/v1/health/connect/", "Web")
            .body.contains("web-sidecar-proxy"));
  CHECK(ask("GET", "/v1/agent/health/service/name/", "web").status == 200);
  ask("PUT", "/v1/agent/service/deregister/", "web");
  CHECK(table_snapshot->services().empty());
}

TEST_CASE_FIXTURE(consul_api,
                  "an intention check follows precedence and changes") {
  const auto set = [&](const std::string& pair, const std::string& verdict) {
    REQUIRE(ask("PUT", "/v1/connect/intentions/exact", '?' + pair,
                R"({"Action":")" + verdict + R"(","Description":")"
                    + std::string(5'000, 'x') + "\"}")
                .status
            == 200);
  };
  const auto is_allowed = [&] {
    return muster::flag_at(
        parse_object(ask("GET", "/v1/connect/intentions/check",
                         "?source=a&destination=b")
                         .body),
        "Allowed");
  };
  CHECK(is_allowed());
  bool allows = false;
  for (const auto* pair : {"source=*&destination=*", "source=a&destination=*",
                           "source=*&destination=b", "source=a&destination=b",
                           "source=a&destination=b"}) {
    CAPTURE(pair);
    set(pair, allows ? "allow" : "deny");
    CHECK(is_allowed() == allows);
    CHECK(is_allowed() == allows); // from the cache
    allows = !allows;
  }
  CHECK(table_snapshot->find_document("config:service-intentions", "b")
            ->derived.load());
}
