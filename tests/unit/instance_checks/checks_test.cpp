#include <atomic>
#include <set>

#include <doctest/doctest.h>

#include "actors/core/model/checks/domain.hpp"
#include "actors/core/model/naming/tables.hpp"
#include "protocols/nacos/checks/prober.hpp"
#include "tests/support/map_state.hpp"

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
      due = all.take_due(now += 1ms, 1);
    paused_ms = (now - since).count();
    return due.at(0);
  }
  bool turns(probe_result what) {
    const auto order = next();
    return all.found(order, what, now);
  }

  naming::check_schedule all{1};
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

} // namespace

TEST_CASE_FIXTURE(scheduled, "checks: three in a row turn the health") {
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

TEST_CASE_FIXTURE(scheduled, "checks: doubt shortens the pause") {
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

TEST_CASE_FIXTURE(scheduled,
                  "checks: a probe of what was there before is void") {
  const auto order = next();
  SUBCASE("removed first") {
    all.set_targets({}, {}, now);
  }
  SUBCASE("replaced") {}
  set(target(2));
  CHECK(!all.found(order, probe_result::refused, now));
  CHECK(all.take_due(now + 1h, 10).size() == 1);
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
    const auto due = all.take_due(now += 100ms, many.size()).size();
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
  SUBCASE("registered anew") {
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
    nacos::checks::prober probes(
        *probing::networks::parse(each.first), [asked](const std::string&) {
          ++*asked;
          return result<ip_addresses>(ip_addresses{"127.0.0.2"});
        });
    const auto named = std::make_shared<naming::check_target>(target(1));
    named->ip = "web.invalid";
    auto ended = probes.step({{1, named}}, system_clock().steady());
    while (ended.empty())
      ended = probes.step({}, system_clock().steady());
    CHECK(ended.front().what == probe_result::not_run);
    CHECK(asked->load() == each.second);
  }
}
