// Who runs a check when, and what is proposed.
#include <doctest/doctest.h>

#include "actors/core/base/utf8.hpp"
#include "actors/core/checks/active_clock.hpp"
#include "protocols/apis/consul/checks/schedule.hpp"
#include "tests/unit/protocols/apis/consul/checks/snapshots.hpp"

using namespace muster;
using namespace muster::consul::checks;
using cluster::member_state;
using test::check_of;

namespace {

using cluster::check_support;

cluster::member_list_ptr
one_of_two(std::uint64_t self, member_state other,
           check_support others_checks = check_support::shared) {
  return std::make_shared<cluster::member_list>(cluster::member_list{
      .self = node_id{self},
      .all = {{.id = node_id{self}, .state = member_state::up},
              {.id = node_id{3 - self},
               .state = other,
               .boot = 1,
               .checks = others_checks}}});
}

struct node : test::table_snapshots {
  schedule core;
  cluster::member_list_ptr members = one_of_two(1, member_state::down);
  milliseconds now{1'000'000};
  leadership led;

  node() { put_host("H"); }

  schedule::effects after(int ms) {
    now += milliseconds(ms);
    return core.step(table_snapshot(), members, steady_time{now},
                     wall_time{now}, led);
  }
  bool renews() {
    pb::CheckUpdate heartbeat;
    heartbeat.set_host("h");
    heartbeat.set_id("ttl");
    return core.renew(heartbeat, steady_time{now});
  }
  /// Empty: nothing is proposed.
  std::string proposed_after(int ms) {
    std::string out;
    for (const auto due = after(ms); const auto& one : due.changes)
      out += one.has_deregistration()
                 ? "remove " + one.deregistration().service_id() + " if "
                       + one.deregistration().if_critical()
                 : pb::CheckRecord::Status_Name(one.check_update().status())
                       + ' ' + one.check_update().output();
    return out;
  }
  std::string finds(pb::CheckRecord::Status status, const std::string& output) {
    const auto due = after(100);
    REQUIRE(due.probes.size() == 1);
    core.found(due.probes[0].ticket, finding{status, output}, steady_time{now});
    return proposed_after(0);
  }
  std::string shows(pb::CheckRecord& check, pb::CheckRecord::Status status,
                    const std::string& output) {
    check.set_status(status);
    check.set_output(output);
    put(check);
    return proposed_after(0);
  }
  void put_many(pb::CheckRecord check, int count) {
    for (int n = 0; n < count; ++n) {
      check.set_host(std::to_string(n / 10));
      check.set_id(std::to_string(n));
      put(check);
    }
  }
};

pb::CheckRecord ttl_check() {
  auto out = check_of("ttl");
  out.mutable_probe()->set_ttl_ms(2'000);
  return out;
}

} // namespace

TEST_CASE_FIXTURE(node, "a time to live ends once, unless it is renewed") {
  auto check = ttl_check();
  shows(check, passing, "words");
  CHECK(proposed_after(1'999) == "");
  check.set_renewals(7);
  shows(check, passing, "words");
  CHECK(proposed_after(1'999) == "");
  CHECK(after(1).changes.at(0).check_update().renewals() == 7);
  CHECK(proposed_after(999) == "");
  const std::string text =
      "TTL expired (last output before timeout follows): words";
  CHECK(proposed_after(1) == "CRITICAL " + text);
  shows(check, critical, text);
  CHECK(proposed_after(600'000) == "");
  core = {};
  after(0);
  CHECK(proposed_after(600'000) == "");
}

TEST_CASE_FIXTURE(node, "TTLs restart after a period without a snapshot") {
  put(ttl_check());
  after(0);
  core.step(nullptr, members, steady_time{now}, {});
  CHECK(core.empty());
  CHECK(proposed_after(5'000) == "");
  CHECK(proposed_after(2'000) == "CRITICAL TTL expired");
}

TEST_CASE("each check has one owner, and a take-over loses no time") {
  node nodes[2];
  std::set<std::string> expired;
  std::size_t share = 0;
  for (std::uint64_t id = 0; auto& one : nodes) {
    one.members = one_of_two(++id, member_state::up);
    one.put_many(ttl_check(), 200);
    one.after(0);
    const auto due = one.after(2'000);
    share = due.changes.size();
    CHECK(share > 70);
    for (const auto& change : due.changes)
      CHECK(expired.insert(change.check_update().id()).second);
  }
  CHECK(expired.size() == 200);
  nodes[0].members = one_of_two(1, member_state::suspicious);
  CHECK(nodes[0].after(0).changes.size() == share);
}

TEST_CASE_FIXTURE(node, "the leader renews a TTL until it may have expired") {
  members = one_of_two(1, member_state::up, check_support::ttls_on_leader);
  led = {node_id{1}, 1};
  auto check = ttl_check();
  shows(check, passing, "");
  for (int beat = 0; beat < 5; ++beat) {
    CHECK(proposed_after(1'999) == "");
    CHECK(renews());
  }
  CHECK(proposed_after(1'999) == "");
  CHECK(proposed_after(1) == "CRITICAL TTL expired");
  SUBCASE("with the expiry in flight") {}
  SUBCASE("after an outage") {
    core.step(nullptr, members, steady_time{now}, {}, led);
    after(0);
  }
  SUBCASE("in a later term") {
    led.term = 3;
    after(0);
  }
  CHECK_FALSE(renews());
  check.set_renewals(1);
  shows(check, passing, "");
  CHECK(renews());
}

TEST_CASE_FIXTURE(node, "a new leader restarts the TTLs") {
  members = one_of_two(1, member_state::up, check_support::ttls_on_leader);
  led = {node_id{2}, 1};
  put_many(ttl_check(), 50);
  put(ttl_check());
  after(0);
  CHECK(proposed_after(600'000) == "");
  CHECK(core.heartbeat_owner() == node_id{2});
  CHECK_FALSE(renews());
  // Only the log decides who leads, whatever this node thinks of the leader.
  members = one_of_two(1, member_state::down, check_support::ttls_on_leader);
  CHECK(proposed_after(600'000) == "");
  led = {node_id{1}, 2};
  after(0);
  CHECK(proposed_after(2'999) == "");
  CHECK(after(1).changes.size() == 51);
}

TEST_CASE_FIXTURE(node, "heartbeats are logged while a member is older") {
  members = one_of_two(1, member_state::up);
  put_many(ttl_check(), 200);
  put(ttl_check());
  std::size_t least = 201;
  SUBCASE("this node leads") {
    led = {node_id{1}, 1};
  }
  SUBCASE("the older one leads, and runs only its share") {
    led = {node_id{2}, 1};
    least = 70;
  }
  after(0);
  CHECK(core.heartbeat_owner() == node_id{});
  CHECK_FALSE(renews());
  CHECK(after(3'000).changes.size() >= least);
}

TEST_CASE_FIXTURE(node, "a member without the Consul API gets no checks") {
  members = one_of_two(1, member_state::up, check_support::none);
  led = {node_id{2}, 1};
  put_many(ttl_check(), 200);
  after(0);
  CHECK(core.heartbeat_owner() == node_id{});
  CHECK(after(3'000).changes.size() == 200);
}

TEST_CASE_FIXTURE(node,
                  "a heartbeat with another status or output is a change") {
  auto check = ttl_check();
  shows(check, passing, "fine");
  pb::CheckUpdate heartbeat;
  heartbeat.set_host("H");
  heartbeat.set_id("ttl");
  heartbeat.set_status(passing);
  heartbeat.set_output("fine");
  CHECK(changes_nothing(*table_snapshot(), heartbeat));
  SUBCASE("status") {
    heartbeat.set_status(warning);
  }
  SUBCASE("output") {
    heartbeat.set_output("better");
  }
  SUBCASE("the check is gone") {
    drop(check);
  }
  CHECK_FALSE(changes_nothing(*table_snapshot(), heartbeat));
}

TEST_CASE_FIXTURE(node, "thresholds count runs in a row, but for the first") {
  auto check = check_of("tcp");
  check.mutable_probe()->set_success_before_passing(2);
  check.mutable_probe()->set_failures_before_warning(2);
  check.mutable_probe()->set_failures_before_critical(3);
  shows(check, critical, "");
  CHECK(finds(passing, "a") == "PASSING a");
  shows(check, passing, "a");
  CHECK(finds(critical, "b") == "");
  CHECK(finds(passing, "a") == "");
  CHECK(finds(critical, "b") == "");
  CHECK(finds(critical, "b") == "WARNING b");
  CHECK(finds(critical, "b") == "CRITICAL b");
  shows(check, critical, "b");
  CHECK(finds(passing, "a") == "");
  CHECK(finds(passing, "a") == "PASSING a");
}

TEST_CASE_FIXTURE(node, "the first run after a registration has no threshold") {
  auto check = check_of("tcp");
  check.mutable_probe()->set_success_before_passing(3);
  shows(check, critical, "down");
  CHECK(finds(passing, "up") == "");
  SUBCASE("the same definition") {
    check.set_renewals(1);
  }
  SUBCASE("another definition") {
    check.mutable_probe()->set_target("localhost:2");
  }
  put(check);
  if (const auto due = after(0); !due.probes.empty())
    core.found(due.probes[0].ticket, std::nullopt, steady_time{now});
  CHECK(finds(passing, "up") == "PASSING up");
}

TEST_CASE_FIXTURE(node, "output alone is written rarely, and is bounded text") {
  auto check = check_of("http");
  shows(check, critical, "");
  const auto first = finds(critical, 'x' + std::string(9'000, '\xFF'));
  CHECK(is_utf8(first));
  CHECK(first.size() / 1'000 == 4);
  shows(check, critical, "a");
  CHECK(finds(critical, "b") == "");
  CHECK(proposed_after(299'899) == "");
  CHECK(proposed_after(1) == "CRITICAL b");
}

TEST_CASE_FIXTURE(node, "a changed or removed check's result is dropped") {
  auto check = check_of("tcp");
  shows(check, critical, "");
  const auto order = after(100).probes.at(0);
  CHECK(order.host_address == "127.0.0.1");
  CHECK(after(1'000).probes.empty());
  SUBCASE("changed") {
    put(check_of("tcp", "localhost:2"));
  }
  SUBCASE("removed") {
    drop(check);
  }
  after(0);
  core.found(order.ticket, finding{passing, "a"}, steady_time{now});
  CHECK(proposed_after(0) == "");
}

TEST_CASE_FIXTURE(node, "a service that stays critical is deregistered") {
  auto check = check_of("tcp");
  check.set_service_id("web");
  check.mutable_probe()->set_deregister_after_ms(60'000);
  check.set_critical_since_ms(990'000);
  SUBCASE("by the record's time") {
    shows(check, critical, "a");
    CHECK(proposed_after(49'999) == "");
    CHECK(proposed_after(1) == "remove web if tcp");
    CHECK(proposed_after(1'000) == "remove web if tcp");
  }
  SUBCASE("counted from a registration") {
    shows(check, critical, "a");
    CHECK(proposed_after(40'000) == "");
    check.set_critical_since_ms(1'040'000);
    shows(check, critical, "a");
    CHECK(proposed_after(59'999) == "");
    CHECK(proposed_after(1) == "remove web if tcp");
  }
  SUBCASE("not if it recovered unobserved") {
    now += milliseconds(600'000);
    CHECK(shows(check, critical, "a") == "");
    CHECK(finds(passing, "b") == "PASSING b");
    CHECK(proposed_after(60'000) == "PASSING b");
  }
}

TEST_CASE_FIXTURE(node, "in a cluster, a last probe precedes a removal") {
  members = one_of_two(1, member_state::up, check_support::none);
  auto check = check_of("tcp");
  check.set_service_id("web");
  check.mutable_probe()->set_interval_ms(3'600'000);
  check.mutable_probe()->set_success_before_passing(2);
  check.mutable_probe()->set_deregister_after_ms(60'000);
  shows(check, critical, "a");
  const auto last = after(60'000);
  CHECK(last.changes.empty());
  REQUIRE(last.probes.size() == 1);
  CHECK(last.probes[0].precedes_removal);
  const auto ends_with = [&](std::optional<finding> found) {
    core.found(last.probes[0].ticket, std::move(found), steady_time{now});
    return proposed_after(5'000);
  };
  SUBCASE("that fails") {
    CHECK(ends_with(finding{critical, "a"}) == "remove web if tcp");
    CHECK(proposed_after(1'000) == "remove web if tcp");
  }
  SUBCASE("that passes, below its threshold") {
    CHECK(ends_with(finding{passing, "b"}) == "");
  }
  SUBCASE("without a result") {
    CHECK(ends_with(std::nullopt) == "");
    CHECK(after(3'600'000).probes.at(0).precedes_removal);
    CHECK(ends_with(finding{critical, "a"}) == "remove web if tcp");
  }
  SUBCASE("that started before a new registration") {
    check.set_critical_since_ms(1'060'000);
    shows(check, critical, "a");
    CHECK(ends_with(finding{critical, "a"}) == "");
  }
}

TEST_CASE_FIXTURE(node, "other observers of a failure cause no write") {
  auto check = check_of("tcp");
  shows(check, passing, "fine");
  const auto fails = [&](const std::string& output,
                         std::vector<std::string> observers) {
    const auto ticket = after(600'000).probes.at(0).ticket;
    core.found(ticket, finding{critical, output, std::move(observers)},
               steady_time{now});
    return proposed_after(0);
  };
  const std::string stored = "down (probed by a:1, confirmed by b:1 and c:1)";
  CHECK(fails("down", {"a:1", "b:1", "c:1"}) == "CRITICAL " + stored);
  shows(check, critical, stored);
  CHECK(fails("down", {"b:1", "c:1"}) == "");
  CHECK(fails("gone", {"b:1"}) == "CRITICAL gone (probed by b:1)");
}

TEST_CASE_FIXTURE(node,
                  "an alias mirrors the worst of a service and its host") {
  auto alias = check_of("alias");
  auto other = check_of("other");
  other.clear_probe();
  SUBCASE("here") {}
  SUBCASE("elsewhere") {
    put_host("Far");
    other.set_host("Far");
    alias.mutable_probe()->set_alias_host("FAR");
  }
  alias.mutable_probe()->set_alias_service("web");
  CHECK(shows(alias, critical, "").starts_with("CRITICAL Service web could"));
  put_service(other.host(), "web");
  CHECK(proposed_after(0) == "PASSING No checks found.");
  other.set_service_id("web");
  CHECK(shows(other, warning, "a")
        == "WARNING Aliased check \"other\" failing: a");
  CHECK(shows(other, passing, "a") == "PASSING All checks passing.");
  other.set_id("second");
  other.set_service_id("db");
  CHECK(shows(other, critical, "b") == "");
  other.clear_service_id();
  CHECK(shows(other, critical, "b").starts_with("CRITICAL Aliased"));
}

TEST_CASE_FIXTURE(node, "20,000 probes are spread, bounded, and all run") {
  auto check = check_of("tcp");
  check.mutable_probe()->set_interval_ms(10'000);
  put_many(check, 20'000);
  std::set<std::uint64_t> run;
  const auto answer = [&](const schedule::effects& due) {
    CHECK(due.changes.size() <= schedule::changes_max);
    for (const auto& order : due.probes) {
      run.insert(order.ticket);
      core.found(order.ticket, finding{passing, "a"}, steady_time{now});
    }
    return due.probes.size();
  };
  CHECK(answer(after(0)) < 20);
  CHECK(answer(after(75)) / 100 == 1);
  std::size_t most = answer(after(10'000));
  for (int n = 0; n < 30; ++n)
    most = std::max(most, answer(after(0)));
  CHECK(most == schedule::running_max);
  CHECK(run.size() == 20'000);
}

TEST_CASE("a TTL does not count a pause, and restarts after a long one") {
  for (const int pause : {2'000, 60'000}) {
    node one;
    auto check = check_of("ttl");
    check.mutable_probe()->set_ttl_ms(1'000);
    one.put(check);
    steady_time real{};
    muster::checks::active_clock time(real);
    int steps = 0;
    for (bool has_expired = false; !has_expired && steps < 20;) {
      const auto now =
          time.read(real += milliseconds(++steps == 3 ? pause : 200));
      const auto table_snapshot =
          time.take_outage() ? nullptr : one.table_snapshot();
      has_expired =
          !one.core.step(table_snapshot, one.members, now, {}).changes.empty();
    }
    CHECK(steps == (pause == 2'000 ? 6 : 9));
  }
}

TEST_CASE("a pause disturbs a probe, but idle time is no pause") {
  using namespace std::chrono_literals;
  steady_time real{};
  muster::checks::active_clock time(real);
  time.read(real);
  time.idle();
  CHECK(time.read(real + 1h) == real + 1h);
  CHECK_FALSE(time.take_outage());
  time.read(real + 1h + 2s);
  CHECK(time.has_disturbed(0ms, 3s));
  CHECK_FALSE(time.has_disturbed(0ms, 10s));
  CHECK_FALSE(time.has_disturbed(time.paused(), 3s));
}

TEST_CASE("a full or stopped schedule asks for no step") {
  using muster::checks::never;
  muster::checks::schedule all({.running_max = 1}, 0);
  const steady_time start{};
  const auto first = all.add({});
  const auto second = all.add({});
  all.start(first, start, {});
  all.start(second, start, {});
  CHECK(all.take_due(start) == std::vector{first});
  CHECK(all.is_behind(start));
  CHECK(all.next_due() == never);
  all.stop(first);
  CHECK(all.finish(first, muster::checks::outcome::failure, start)
        == muster::checks::verdict::none);
  CHECK(all.next_due() == start);
  all.remove(second);
  CHECK(all.next_due() == never);
}
