#include <atomic>
#include <set>

#include <doctest/doctest.h>

#include "actors/core/model/checks/domain.hpp"
#include "actors/core/model/naming/tables.hpp"
#include "protocols/apis/nacos/checks/probe.hpp"
#include "tests/harness/support/map_state.hpp"
#include "tests/harness/support/run_probe.hpp"
#include "tests/unit/protocols/apis/consul/checks/target.hpp"

using namespace muster;
using namespace std::literals;
using naming::probe_result;

namespace {

naming::check_target target(std::uint64_t revision, bool healthy = true) {
  return {.ip = "127.0.0.1",
          .healthy = healthy,
          .revision = revision,
          .checker = std::make_shared<naming::health_checker>()};
}

struct scheduled {
  scheduled() { set(target(1)); }
  void set(const naming::check_target& one) { all.set_targets({}, {one}, now); }
  naming::probe_order next() {
    const auto since = now;
    std::vector<naming::probe_order> due;
    while (due.empty() && now < since + 1min)
      due = all.take_due(now += 1ms);
    paused_ms = (now - since).count();
    return due.at(0);
  }
  bool turns(probe_result what) {
    const auto order = next();
    return all.found(order, what, now);
  }

  naming::check_schedule all{{.running_max = 10'000}, 1};
  steady_time now{};
  std::int64_t paused_ms = 0;
};

/// A healthy instance, and a verdict against it.
struct judged {
  judged() {
    key.set_service("web");
    *registration.mutable_instance_put()->mutable_key() = key;
    registration.mutable_instance_put()->mutable_record()->set_healthy(true);
    run(registration);
    auto& one = *verdict.add_probed();
    *one.mutable_key() = key;
    one.set_instance_revision(at.value);
    one.set_service_revision(at.value);
  }
  model::applied run(const pb::Command& command) {
    at = at.next();
    return model::apply(command, partition_id{0}, at, state);
  }
  model::applied run(const pb::ChecksChange& change) {
    pb::Command command;
    model::pack(model::checks_domain::number, change, command);
    return run(command);
  }

  pb::ServiceKey key;
  pb::Command registration;
  pb::ChecksChange verdict;
  test::map_state state;
  log_index at;
};

/// The cause of a probe's result, and its number. Empty if it passed.
std::string cause_of(const test::target& app, naming::health_checker checker,
                     const std::string& host = "127.0.0.1",
                     milliseconds timeout = 60s) {
  const auto allowed = *probing::networks::parse("127.0.0.0/8");
  probing::name_cache names(nullptr);
  const naming::check_target one{
      .ip = host,
      .probed_port =
          static_cast<std::uint16_t>(std::stoi(app.at("").substr(1))),
      .checker = std::make_shared<naming::health_checker>(std::move(checker))};
  auto request = nacos::checks::request_of(one, allowed, names);
  request.timeout = timeout;
  if (host == "two.test")
    request.addresses.lookup = [](const std::string&) {
      return result<ip_addresses>(ip_addresses{"127.0.0.2", "127.0.0.1"});
    };
  const auto why =
      nacos::checks::verdict_of(*one.checker, test::run_probe(request)).why;
  return std::string(why.word).append(
      why.number == 0 ? "" : std::to_string(why.number));
}

} // namespace

TEST_CASE_FIXTURE(scheduled, "checks: three in a row flip the health") {
  for (const auto what :
       {probe_result::failed, probe_result::failed, probe_result::passed,
        probe_result::not_run, probe_result::failed, probe_result::failed})
    CHECK(!turns(what));
  set(target(1)); // as when a neighbour has changed
  CHECK(turns(probe_result::failed));
  CHECK(turns(probe_result::failed)); // the first verdict got lost
  set(target(2, false));
  CHECK(!turns(probe_result::passed));
  CHECK(!turns(probe_result::passed));
  CHECK(turns(probe_result::passed));
  set(target(3));
  CHECK(turns(probe_result::refused));
}

TEST_CASE_FIXTURE(scheduled, "checks: mixed results shorten the interval") {
  turns(probe_result::failed);
  turns(probe_result::passed);
  CHECK(paused_ms <= 1'100);
  for (int i = 0; i < 6; ++i)
    turns(probe_result::passed);
  std::set<std::int64_t> pauses;
  for (int i = 0; i < 20; ++i) {
    turns(probe_result::passed);
    pauses.insert(paused_ms);
  }
  CHECK(pauses.size() > 10);
  CHECK(*pauses.begin() >= 4'500);
  CHECK(*pauses.rbegin() <= 5'500);
}

TEST_CASE_FIXTURE(scheduled, "checks: a probe of a former target is ignored") {
  const auto order = next();
  SUBCASE("removed first") {
    all.set_targets({}, {}, now);
  }
  SUBCASE("replaced") {}
  set(target(2));
  CHECK(!all.found(order, probe_result::refused, now));
  CHECK(all.take_due(now + 1h).size() == 1);
}

TEST_CASE_FIXTURE(scheduled,
                  "checks: ten thousand spread, and wait for nobody") {
  std::vector many(10'000, target(1));
  std::uint16_t port = 0;
  for (auto& one : many)
    one.port = ++port;
  all.set_targets({}, many, now);
  std::size_t begun = 0;
  for (int i = 0; i < 200; ++i) {
    const auto due = all.take_due(now += 100ms).size();
    CHECK(due < 300);
    begun += due;
  }
  CHECK(begun == many.size());
}

TEST_CASE_FIXTURE(judged, "checks: a verdict counts once") {
  CHECK(run(verdict).events.size() == 1);
  const auto stored = model::instance_table::read(state, {}, {}, 1);
  CHECK(!stored.rows.at(0).second.healthy());
  CHECK(run(verdict).events.empty());
}

TEST_CASE_FIXTURE(judged, "checks: a verdict that was overtaken does nothing") {
  pb::Command other;
  SUBCASE("registered again") {
    other = registration;
  }
  SUBCASE("removed") {
    *other.mutable_instance_remove()->mutable_key() = key;
  }
  SUBCASE("another checker") {
    *other.mutable_service_put()->mutable_key() = key;
    other.mutable_service_put()->set_mode(pb::ServicePut::MERGE_CLUSTERS);
  }
  SUBCASE("switched off") {
    pb::ChecksChange off;
    off.mutable_switches()->set_checks(false);
    model::pack(model::checks_domain::number, off, other);
  }
  run(other);
  const auto before = state.rows;
  CHECK(run(verdict).events.empty());
  CHECK(state.rows == before);
}

TEST_CASE("checks: names are looked up only if they may lead somewhere") {
  for (const auto& each :
       {std::pair{"127.0.0.1, ::1", 0}, {"127.0.0.1, 192.0.2.0/24", 1}}) {
    const auto asked = std::make_shared<std::atomic<int>>();
    const auto allowed = *probing::networks::parse(each.first);
    probing::name_cache names([asked](const std::string&) {
      ++*asked;
      return result<ip_addresses>(ip_addresses{"127.0.0.2"});
    });
    auto named = target(1);
    named.ip = "web.invalid";
    const auto got =
        test::run_probe(nacos::checks::request_of(named, allowed, names));
    CHECK(nacos::checks::verdict_of(*named.checker, got).what
          == probe_result::not_run);
    CHECK(asked->load() == each.second);
  }
}

TEST_CASE("checks: only the expected HTTP status passes") {
  const std::pair<std::string, std::string> table[] = {
      {"HTTP/1.1 200\n\n", ""},
      {"HTTP/1.1 200 OK\r\nnot a header\r\n\r\n", ""},
      {"HTTP/1.1 204 None\r\n\r\n", "status204"},
      {"HTTP/1.1 302 Found\r\nLocation: /b\r\n\r\n", "status302"},
      {"SSH-2.0-OpenSSH\r\n", "not-http"}};
  for (const auto& [response, cause] : table) {
    test::target app;
    app.serve(response);
    CHECK(cause_of(app, {.kind = naming::check_kind::http,
                         .headers = {{"(", "ignored"}, {"A", "b"}}})
          == cause);
    CHECK(app.heard().contains("\r\nA: b\r\n"));
  }
}

TEST_CASE("checks: the best address of a name counts") {
  test::target app;
  CHECK(cause_of(app, {}, "two.test") == "refused");
  app.serve("HTTP/1.1 500 Error\r\n\r\n");
  CHECK(cause_of(app, {}, "two.test") == "");
  CHECK(cause_of(app, {naming::check_kind::http}, "two.test") == "status500");
}

TEST_CASE("checks: a MySQL server that is down or silent fails") {
  test::target app;
  const naming::health_checker mysql{.kind = naming::check_kind::mysql,
                                     .user = "probe"};
  CHECK(cause_of(app, mysql) == "mysql2002");
  app.serve("");
  CHECK(cause_of(app, mysql, "127.0.0.1", 50ms) == "timeout");
}

TEST_CASE_FIXTURE(scheduled, "checks: one target changes without the others") {
  auto other = target(1);
  other.port = 2;
  all.put(other, now);
  const auto due = all.take_due(now + 1h);
  REQUIRE(due.size() == 2);
  for (const auto& order : due)
    all.set_last_probe(order, {{}, {}, order.target->port, {}, {}});
  all.remove({{}, other.ip, 0});
  CHECK(all.size() == 1);
  CHECK(!all.last_probe_of({{}, other.ip, 0}));
  CHECK(all.last_probe_of({{}, other.ip, 2}).value().port == 2);
  for (const auto& order : due)
    CHECK(all.found(order, probe_result::refused, now)
          == (order.target->port == 2));
}
