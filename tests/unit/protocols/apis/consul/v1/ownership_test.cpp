// Which services and checks a caller's agent has, with and without sharing.
#include <doctest/doctest.h>

#include <string>
#include <string_view>

#include "protocols/apis/consul/v1/base/json.hpp"
#include "protocols/apis/consul/v1/services/agent_state.hpp"
#include "tests/harness/support/consul_api.hpp"

namespace {
namespace ownership_test {

namespace v1 = muster::consul::v1;

constexpr const char* first = "10.0.0.1";
constexpr const char* second = "10.0.0.2";
constexpr const char* third = "10.0.0.3";

std::string web_at(const std::string& address, const std::string& more = "") {
  return R"({"Name":"web","Port":80,"Check":{"TTL":"9s"},"Address":")" + address
         + '"' + more + '}';
}

struct callers : muster::test::consul_api {
  unsigned put(const char* caller, const std::string& route,
               std::string_view target, std::string_view body = {}) {
    from = caller;
    return ask("PUT", "/v1/" + route, target, body).status;
  }
  void add(const char* caller, std::string_view service) {
    REQUIRE(put(caller, "agent/service/register", "", service) == 200);
  }
  unsigned beat(const char* caller) {
    return put(caller, "agent/check/pass/", "service:web");
  }
  unsigned remove(const char* caller) {
    return put(caller, "agent/service/deregister/", "web");
  }
  /// The IDs in a list of the caller's agent, each followed by a blank.
  std::string listed(const char* caller, const std::string& list = "services") {
    from = caller;
    std::string out;
    for (const auto& each :
         v1::parse_object(ask("GET", "/v1/agent/" + list).body))
      out.append(each.key()).push_back(' ');
    return out;
  }
  /// The addresses of the instances of `web`; critical ones with a "!".
  std::string instances() const {
    std::string out;
    if (const auto web = table_snapshot->find_service("web"))
      for (const auto& each : web->instances)
        out += each.what->address()
               + (status_of(each) == muster::pb::CheckRecord::PASSING ? " "
                                                                      : "! ");
    return out;
  }
  void sync() {
    std::string cursor;
    for (bool is_done = false; !is_done; is_done = cursor.empty())
      if (const auto page = v1::sync_agent_state(*table_snapshot, cursor))
        change(*page);
  }
};

struct shared_agent : callers {
  shared_agent() { api_context.has_shared_agent = true; }
};

TEST_CASE_FIXTURE(callers, "an instance belongs to all that registered it") {
  add(third, web_at(third)); // so that the ID is not unique
  SUBCASE("if it stays on the host that has its address") {
    add(first, web_at(first));
    add(second, web_at(first));
  }
  SUBCASE("if it moves to the host that has its address") {
    add(second, web_at(first));
    add(first, web_at(first));
  }
  sync();
  CHECK(beat("10.0.0.4") == 404);
  CHECK(beat(second) == 200);
  CHECK(instances() == "10.0.0.1 10.0.0.3! ");
  for (const auto* caller : {first, second}) {
    CHECK(listed(caller) == "web ");
    CHECK(listed(caller, "checks") == "service:web ");
    CHECK(ask("GET", "/v1/agent/health/service/name/", "web").status == 200);
    CHECK(put(caller, "session/create", "",
              R"({"ServiceChecks":[{"ID":"service:web"}]})")
          == 200);
  }
  CHECK(remove(second) == 200);
  CHECK(remove(second) == 404);
  CHECK(instances() == "10.0.0.3! ");
  sync();
  CHECK(table_snapshot->documents().empty());
}

TEST_CASE_FIXTURE(callers, "a caller has the sidecar of its instance") {
  const auto service = web_at(first, R"(,"Connect":{"SidecarService":{}})");
  add(first, service);
  add(second, service);
  CHECK(listed(second) == "web web-sidecar-proxy ");
  CHECK(ask("GET", "/v1/agent/service/", "web-sidecar-proxy").status == 200);
}

TEST_CASE_FIXTURE(callers, "another instance with the ID ends a claim") {
  add(first, web_at(first));
  add(second, web_at(first));
  SUBCASE("on the caller's host") {
    add(second, web_at(second));
    CHECK(remove(second) == 200);
  }
  SUBCASE("on the instance's host") {
    add(first, R"({"Name":"web","Address":"10.0.0.1","Port":81})");
  }
  CHECK(remove(second) == 404);
  CHECK(instances() == "10.0.0.1! ");
}

TEST_CASE_FIXTURE(shared_agent, "all hosts see one agent") {
  add(first, web_at(first));
  add(second, R"({"Name":"db"})");
  REQUIRE(put(second, "agent/maintenance", "?enable=true") == 200);
  CHECK(listed(third) == "db web ");
  CHECK(listed(third, "checks") == "service:web ");
  CHECK(beat(third) == 200);
  CHECK(ask("GET", "/v1/agent/health/service/name/", "web").status == 200);
  CHECK(put(third, "agent/leave", "") == 200);
  CHECK(instances() == "10.0.0.1 ");
  CHECK(remove(third) == 200);
  CHECK(listed(first) == "db ");
  sync();
  CHECK(table_snapshot->documents().size() == 1);
}

TEST_CASE_FIXTURE(shared_agent, "a registration replaces all with its ID") {
  api_context.has_shared_agent = false;
  add(first, web_at(first));
  add(second, web_at(second));
  api_context.has_shared_agent = true;
  CHECK(beat(third) == 200);
  CHECK(instances() == "10.0.0.1! 10.0.0.2 ");
  add(third, web_at(third));
  CHECK(instances() == "10.0.0.3 ");
  CHECK(table_snapshot->hosts().size() == 1);
}

TEST_CASE_FIXTURE(shared_agent, "two hosts cannot take an ID at once") {
  SUBCASE("a new one") {}
  SUBCASE("one that the faster host had before") {
    add(first, web_at(first));
    REQUIRE(remove(first) == 200);
  }
  meanwhile = [this] { add(first, web_at(first)); };
  from = second;
  CHECK(ask("PUT", "/v1/agent/service/register", "", web_at(second))
            .body.contains("modified concurrently"));
  CHECK(instances() == "10.0.0.1! ");
}

TEST_CASE_FIXTURE(shared_agent, "taking an ID needs its service's permission") {
  add(first, web_at(first));
  api_context.acl_enabled = true;
  api_context.otherwise = muster::consul::acl::default_policy::deny;
  const auto become = [this](const reply& token) {
    REQUIRE(token.status == 200);
    secret = muster::string_at(v1::parse_object(token.body), "SecretID");
  };
  become(ask("PUT", "/v1/acl/bootstrap"));
  become(ask("PUT", "/v1/acl/token", "",
             R"({"ServiceIdentities":[{"ServiceName":"db"}]})"));
  add(second, R"({"Name":"db"})");
  CHECK(put(second, "agent/service/register", "", R"({"Name":"db","ID":"web"})")
        == 403);
  CHECK(instances() == "10.0.0.1! ");
}

} // namespace ownership_test
} // namespace
