#include <array>

#include "actors/core/rollout/roster.hpp"
#include "tests/unit/actors/core/rollout/world.hpp"

using namespace muster;
using namespace muster::rollout;
using namespace muster::rollout::simulation;

namespace {
namespace rolling {

void add_query(world& site, std::optional<double> value) {
  auto& check = *site.plan.add_checks();
  check.set_query("errors");
  check.set_max(0.01);
  site.checks = {{value, value ? "" : "the result is empty"}};
}

/// Such clients give no evidence of their own.
world pollers_without_instances(std::size_t count, std::string_view stages) {
  world site(stages);
  site.add(count, {.registers = false, .via = transport::polling});
  return site;
}

void crash_at_once(world& site) {
  site.with_change = [&site](process& client) { site.crash(client); };
}

} // namespace rolling
} // namespace

TEST_CASE("each stage selects its share, rounded up") {
  for (const std::size_t size : {1, 2, 3, 5, 7, 10, 30, 100, 2'000}) {
    CAPTURE(size);
    world site(size, "10%:10s,50%:10s,100%:10s", size);
    site.run(1);
    CHECK(site.reached() == (size + 9) / 10);
    CHECK(site.roster.control_size() == size - site.reached());
    site.run(2);
    CHECK(site.reached() == (size + 1) / 2);
    CHECK(site.run() == Step::COMPLETE);
    CHECK(site.reached() == size);
  }
}

TEST_CASE("an early stage leaves a client of every service alone") {
  for (const auto* stages : {"90%:10s,100%:10s", "zone=a:10s,100%:10s"}) {
    world site(stages);
    for (int service = 0; service < 30; ++service)
      site.add(2, {.service = service, .zone = "a"});
    site.run(1);
    for (int service = 0; service < 30; ++service)
      CHECK(site.count([service](const process& client) {
        return client.service == service && client.has_change();
      }) == 1);
    CHECK_FALSE(site.start(site.canary(), site.new_address()).has_change());
    CHECK(site.run() == Step::COMPLETE);
  }
}

TEST_CASE("the last stage first tries the change on every service") {
  world site("10%:10s,100%:10s");
  for (int service = 0; service < 10; ++service)
    site.add(3, {.service = service});
  site.run(2);
  CHECK(site.last.reason()
        == "stage 2 (100%) begins with 10 of 30 clients, to try the change on "
           "every service");
  CHECK(site.run() == Step::COMPLETE);
  CHECK(site.reached() == 30);
}

TEST_CASE("a cluster with an older member selects by a threshold") {
  world site(10, "10%:10s,50%:10s,100%:10s");
  site.is_upgraded = false;
  site.run(2);
  CHECK(site.reached() == 5);
  CHECK(site.progress.listed().empty());
  site.is_upgraded = true;
  CHECK(site.run() == Step::COMPLETE);
}

TEST_CASE("a preview gives the range of processes that a stage can reach") {
  const auto reach = [](std::string_view stages) {
    std::string out;
    for (const auto& one :
         estimate_reach(simulation::plan_of(stages), {1, 6, 1, 2, 1}))
      out += std::to_string(one.least) + '-' + std::to_string(one.most) + ' ';
    return out;
  };
  CHECK(reach("10%:1m,50%:1m,100%:1m") == "1-6 3-9 11-11 ");
  CHECK(reach("10%:1m,zone=a:1m,100%:1m") == "1-6 ");
}

TEST_CASE("a pause by hand does not forget the clients that have crashed") {
  world site(10, "20%:1m,100%:1m");
  rolling::crash_at_once(site);
  site.run(1);
  site.steer(Step::PAUSE);
  site.steer(Step::RESUME);
  CHECK(site.run() == Step::ROLL_BACK);
  CHECK(site.reached() == 2);
}

TEST_CASE("a query does not make up for a mistyped service") {
  world site("10%:10s,100%:10s");
  site.add(10, {.registers = false});
  rolling::add_query(site, 0);
  site.plan.add_services("public/G/typo");
  CHECK(site.run() == Step::REFUSE);
}

TEST_CASE("checks go on while it is paused") {
  world site(10, "10%:1m,100%:1m");
  rolling::add_query(site, 0);
  site.run(1);
  site.steer(Step::PAUSE);
  for (int left = 50; left > 0; --left)
    site.sample();
  CHECK(site.progress.stage() == 1);
  for (const double value : {1, 1, 0, 1, 1}) {
    site.checks = {{value}};
    site.sample();
  }
  CHECK(site.last.kind() == Step::PAUSE);
  site.sample();
  CHECK(site.last.kind() == Step::ROLL_BACK);
}

TEST_CASE("the loss of a member neither promotes nor rolls back") {
  world site(10, "10%:20s,100%:20s");
  site.run(1);
  site.lose_member();
  site.run_for(controller::settling * sample_seconds - sample_seconds);
  CHECK(site.progress.evidence().baked_ms() == 0);
  CHECK(site.run() == Step::COMPLETE);
}

TEST_CASE("members' restarts do not pause a rollout that judges no client") {
  world site("20%:5m,100%:20s");
  site.plan.set_timed_only(true);
  site.add(5, {.registers = false, .via = transport::polling});
  site.run(1);
  site.is_complete = false;
  site.run_for(200);
  CHECK(site.progress.evidence().baked_ms() >= 190'000);
  site.is_complete = true;
  CHECK(site.run() == Step::COMPLETE);
}

TEST_CASE("a silent member stops the bake time") {
  world site(10, "10%:20s,100%:20s");
  site.run(1);
  site.is_complete = false;
  CHECK(site.run() == Step::PAUSE);
  CHECK(site.last.reason().ends_with("a member has not reported its clients"));
}

TEST_CASE("a new leader starts the bake time again, and knows who is missing") {
  world site(2, "10%:1m,100%:1m");
  site.run(1);
  for (int left = 10; left > 0; --left)
    site.sample();
  CHECK(site.progress.evidence().baked_ms() == 45'000);
  site.kill(site.canary());
  site.lose_member();
  site.sample();
  CHECK(site.progress.evidence().baked_ms() == 0);
  CHECK(site.run() == Step::PAUSE);
  CHECK(site.reached() == 1);
}

TEST_CASE("a crash is found even if its record is lost with the leader") {
  for (const int samples : {0, 2}) {
    world site(10, "10%:1m,100%:1m");
    rolling::crash_at_once(site);
    site.run(1);
    site.run_for(samples * sample_seconds);
    site.lose_member();
    CHECK(site.run() == Step::ROLL_BACK);
    CHECK(site.reached() == 1);
  }
}

TEST_CASE("a stage of twice its size pauses first") {
  world site("10%:10s,100%:10s");
  site.add(10, {.key = "10.0.0.1"});
  CHECK(site.run() == Step::PAUSE);
  CHECK(site.last.reason().contains("would reach 10 of 10 clients"));
  CHECK(site.reached() == 0);
  site.steer(Step::RESUME);
  CHECK(site.run() == Step::COMPLETE);
}

TEST_CASE("it does not start without evidence, unless it is timed only") {
  for (const std::size_t size : {0U, 10U})
    for (const bool is_timed : {false, true}) {
      auto site = rolling::pollers_without_instances(size, "10%:10s,100%:10s");
      site.plan.set_timed_only(is_timed);
      CHECK(site.run() == (is_timed ? Step::COMPLETE : Step::REFUSE));
      CHECK(site.reached() == (is_timed ? size : 0));
    }
}

TEST_CASE("clients that do not fetch the candidate pause it") {
  world site("50%:10s,100%:10s");
  site.add(10, {.fetches = false});
  CHECK(site.run() == Step::PAUSE);
  CHECK(site.last.reason().contains("only 0 of 5 selected clients"));
  CHECK(site.progress.stage() == 1);
}

TEST_CASE("a query decides for clients that give no evidence") {
  const auto outcome = [](std::optional<double> value, bool is_timed = false) {
    auto site = rolling::pollers_without_instances(10, "10%:10s,100%:10s");
    rolling::add_query(site, value);
    site.plan.set_timed_only(is_timed);
    return site.run();
  };
  CHECK(outcome(0.01) == Step::COMPLETE);
  CHECK(outcome(0.02) == Step::ROLL_BACK);
  CHECK(outcome(std::nullopt) == Step::PAUSE);
  CHECK(outcome(std::nullopt, true) == Step::PAUSE);
}

TEST_CASE("a series without a value hides no violation, and never promotes") {
  const auto outcome = [](double greatest) {
    world site(10, "10%:10s,100%:10s");
    rolling::add_query(site, greatest);
    site.checks[0].problem = "a series is NaN";
    return site.run();
  };
  CHECK(outcome(0.02) == Step::ROLL_BACK);
  CHECK(outcome(0.01) == Step::PAUSE);
}

TEST_CASE("a query that fails every other time never promotes") {
  world site(10, "10%:10s,100%:10s");
  rolling::add_query(site, 0);
  site.each_second = [&] {
    site.checks[0].value = site.now / sample_seconds % 2;
  };
  CHECK(site.run() == Step::PAUSE);
  CHECK(site.progress.stage() == 1);
}

TEST_CASE("a pause for missing metrics ends with it, unless someone holds it") {
  for (const bool is_held : {false, true}) {
    world site(10, "10%:10s,100%:10s");
    rolling::add_query(site, std::nullopt);
    CHECK(site.run() == Step::PAUSE);
    if (is_held)
      site.steer(Step::PAUSE);
    site.checks = {{0}};
    for (int left = 3; left > 0; --left)
      site.sample();
    CHECK(site.run() == (is_held ? Step::PAUSE : Step::COMPLETE));
  }
}

TEST_CASE("a promotion ends the bake time of one stage, but hides no crash") {
  for (const bool crashes : {false, true}) {
    world site(10, "10%:1h,50%:1h,100%:1h");
    if (crashes)
      rolling::crash_at_once(site);
    site.run(1);
    site.steer(Step::PROMOTE);
    site.run_for(600);
    CHECK(site.progress.stage() == (crashes ? 1 : 2));
    CHECK(site.last.kind() == (crashes ? Step::ROLL_BACK : Step::ENTER_STAGE));
  }
}

TEST_CASE("zones and networks add their clients") {
  world site(10, "zone=a:10s,network=10.0.0.8/29:10s,zone=b:10s,100%:10s");
  site.processes.front().zone = "a";
  site.run(1);
  CHECK(site.reached() == 1);
  site.run(2);
  CHECK(site.reached() == 4);
  CHECK(site.run() == Step::PAUSE);
  CHECK(site.last.reason() == "stage 3 (zone=b) has no healthy client");
}

TEST_CASE("a client's instances are found through its naming connection") {
  world site("100%:10s");
  site.add(1, {.instance_address = "172.16.0.1"});
  site.run(1);
  REQUIRE(site.progress.services_size() == 1);
  CHECK(site.progress.services(0) == "public/G/s0");
}
