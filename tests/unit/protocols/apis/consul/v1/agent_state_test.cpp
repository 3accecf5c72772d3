// Heartbeat notes, repeated registrations, and services that move or are
// renamed.
#include <doctest/doctest.h>

#include <chrono>
#include <string>
#include <string_view>

#include "protocols/apis/consul/v1/base/json.hpp"
#include "protocols/apis/consul/v1/services/agent_state.hpp"
#include "tests/harness/support/consul_api.hpp"

using namespace muster::consul::v1;
using namespace std::chrono_literals;

namespace {

struct agent_fixture : muster::test::consul_api {
  agent_fixture() { from = "10.0.0.1"; }

  void put(std::string_view route, std::string_view target,
           std::string_view body = {}) {
    REQUIRE(ask("PUT", "/v1/agent/" + std::string(route), target, body).status
            == 200);
  }
  void add_service(std::string_view body) { put("service/register", "", body); }
  void beat(const std::string& note) {
    put("check/pass/", "service:web?note=" + note);
  }
  /// A field of the check, as the caller's agent shows it.
  std::string at_agent(std::string_view name) {
    return muster::string_at(
        muster::object_at(parse_object(ask("GET", "/v1/agent/checks").body),
                          "service:web"),
        name);
  }
  muster::pb::CheckRecord stored(const std::string& id = "service:web") {
    const auto on =
        table_snapshot->find_host(from == "10.0.0.1" ? "10-0-0-1" : "10-0-0-2");
    REQUIRE(on);
    return *on->checks.at(id);
  }
  void sync() {
    std::string cursor;
    do {
      if (const auto page = sync_agent_state(*table_snapshot, cursor))
        change(*page);
    } while (!cursor.empty());
  }
};

constexpr std::string_view web_with_ttl =
    R"({"Name":"web","Address":"10.0.9.9","Port":80,)"
    R"("Check":{"TTL":"9s","DeregisterCriticalServiceAfter":"1m"}})";

} // namespace

TEST_CASE_FIXTURE(agent_fixture, "a new note alone moves no index") {
  add_service(web_with_ttl);
  beat("a");
  const auto before = table_snapshot->index_of_service("web");
  for (const auto* note : {"b", "a", "", "c", "c"}) {
    const auto renewals = stored().renewals();
    beat(note);
    CHECK(at_agent("Output") == note);
    CHECK(stored().renewals() == renewals + 1);
  }
  CHECK(stored().output() == "a");
  CHECK(table_snapshot->index_of_service("web") == before);

  SUBCASE("a new status replaces it") {
    put("check/warn/", "service:web?note=slow");
    CHECK(table_snapshot->index_of_service("web") > before);
    sync();
    CHECK(at_agent("Output") == "slow");
    put("check/warn/", "service:web?note=c");
    CHECK(at_agent("Output") == "c");
    CHECK(stored().output() == "slow");
  }
  SUBCASE("a snapshot has it") {
    const auto file = ask("GET", "/v1/snapshot").body;
    REQUIRE(ask("PUT", "/v1/snapshot", "", file).status == 200);
    CHECK(stored().output() == "c");
    CHECK(table_snapshot->documents().empty());
  }
  SUBCASE("a late copy does not undo a newer heartbeat") {
    std::string cursor;
    const auto page = sync_agent_state(*table_snapshot, cursor);
    put("check/fail/", "service:web");
    change(page.value());
    CHECK(stored().status() == muster::pb::CheckRecord::CRITICAL);
  }
  SUBCASE("a late heartbeat does not bring the previous note back") {
    meanwhile = [this] { sync(); };
    beat("c");
    CHECK(at_agent("Output") == "c");
    sync();
    CHECK(stored().output() == "c");
  }
  SUBCASE("without an interval it does") {
    api_context.check_update_interval = 0ms;
    for (const auto* note : {"a", "d"}) {
      beat(note);
      CHECK(at_agent("Output") == note);
      CHECK(stored().output() == note);
    }
  }
}

TEST_CASE_FIXTURE(agent_fixture, "notes are copied, and go with their checks") {
  for (int n = 0; n < 70; ++n) {
    const auto id = std::to_string(n);
    put("check/register", "", R"({"TTL":"9s","Name":")" + id + "\"}");
    put("check/fail/", id + "?note=down");
  }
  put("check/deregister/", "9");
  sync();
  CHECK(table_snapshot->documents().size() == 69);
  CHECK(stored("0").output() == "down");
  CHECK(stored("8").output() == "down");
  const auto before = index;
  sync();
  CHECK(index == before);
}

TEST_CASE_FIXTURE(agent_fixture, "registering again restarts the timers") {
  add_service(web_with_ttl);
  SUBCASE("of a passing check, without moving an index") {
    beat("up");
    const auto was = stored();
    const auto before = table_snapshot->index_of_service("web");
    add_service(web_with_ttl);
    CHECK(stored().renewals() > was.renewals());
    CHECK(at_agent("Status") == "passing");
    CHECK(table_snapshot->index_of_service("web") == before);
  }
  SUBCASE("of a critical check, which a failing heartbeat does not") {
    const auto since = stored().critical_since_ms();
    now += 50s;
    put("check/fail/", "service:web?note=down");
    CHECK(stored().critical_since_ms() == since);
    add_service(web_with_ttl);
    CHECK(stored().critical_since_ms() == since + 50'000);
    now += 1s;
    put("check/register", "",
        R"({"Name":"service:web","ServiceID":"web","TCP":":80",)"
        R"("Interval":"1s","DeregisterCriticalServiceAfter":"1m"})");
    CHECK(stored().critical_since_ms() == since + 51'000);
    CHECK(at_agent("Status") == "critical");
    CHECK(at_agent("Output") == "down");
  }
}

TEST_CASE_FIXTURE(agent_fixture,
                  "a service moves to the host that registers it") {
  std::string service(web_with_ttl);
  std::string host = "10-0-0-2";
  SUBCASE("with its checks") {
    add_service(service);
  }
  SUBCASE("unless it has the address of its host") {
    service.replace(service.find("10.0.9.9"), 8, from);
    add_service(service);
    host = "10-0-0-1";
  }
  SUBCASE("unless a session depends on its check") {
    add_service(service);
    beat("a");
    REQUIRE(ask("PUT", "/v1/session/create", "",
                R"({"ServiceChecks":[{"ID":"service:web"}]})")
                .status
            == 200);
    host = "10-0-0-1";
  }
  beat("up");
  put("service/maintenance/", "web?enable=true");
  from = "10.0.0.2";
  add_service(service);
  const auto& all = table_snapshot->find_service("web")->instances;
  REQUIRE(all.size() == 1);
  CHECK(all[0].on->name == host);
  CHECK(table_snapshot->hosts().size() == 1);
  CHECK(all[0].own_checks.contains("_service_maintenance:web"));
  const auto& check = *all[0].own_checks.at("service:web");
  CHECK(check.status() == muster::pb::CheckRecord::PASSING);
  CHECK(check.output() == "up");
}

TEST_CASE_FIXTURE(agent_fixture, "a check outlives the name of its service") {
  const auto listed = [this](const std::string& target) {
    return ask("GET", "/v1/health/checks/", target);
  };
  add_service(web_with_ttl);
  add_service(R"({"Name":"api","ID":"web"})");
  const auto before = listed("web");
  CHECK(before.body.contains("service:web"));
  CHECK(listed("api").body == "[]");
  beat("up");
  const auto later = listed("web?index=" + std::to_string(before.index));
  CHECK(later.body == "[]");
  CHECK(later.index > before.index);
  CHECK(listed("api").body.contains("service:web"));
  CHECK(table_snapshot->hosts_with_renamed_services().empty());
  CHECK(at_agent("ServiceName") == "web");
  add_service(R"({"Name":"api","ID":"web","Check":{"TTL":"9s"}})");
  CHECK(at_agent("ServiceName") == "api");
}
