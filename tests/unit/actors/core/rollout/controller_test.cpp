#include <array>

#include "actors/core/rollout/roster.hpp"
#include "tests/unit/actors/core/rollout/fleet.hpp"

using namespace muster;
using namespace muster::rollout;
using namespace muster::rollout::simulation;

namespace {
namespace rolling {

constexpr std::array<std::size_t, 10> fleet_sizes{1,  2,  3,   5,     7,
                                                  10, 30, 100, 1'000, 10'000};

void crash(process& one) {
  one.is_alive = false;
}

void add_query(fleet& world, std::optional<double> value) {
  auto& check = *world.plan.add_checks();
  check.set_query("errors");
  check.set_max(0.01);
  world.checks = {{value, value ? "" : "the result is empty"}};
}

void remove_instances(fleet& world, std::size_t kept = 0) {
  for (auto at = kept; at < world.processes.size(); ++at)
    world.processes[at].instance = 0;
}

} // namespace rolling
} // namespace

TEST_CASE("each stage selects its share, rounded up") {
  for (const auto size : rolling::fleet_sizes) {
    CAPTURE(size);
    fleet world(size, "10%:10s,50%:10s,100%:10s", size);
    world.run(1);
    CHECK(world.reached() == (size + 9) / 10);
    CHECK(world.roster.control_size()
          == std::min<std::size_t>(size - world.reached(), 1'000));
    world.run(2);
    CHECK(world.reached() == (size + 1) / 2);
    CHECK(world.run() == Step::COMPLETE);
    CHECK(world.reached() == size);
  }
}

TEST_CASE("a config that crashes within the bake time never passes stage 1") {
  for (const auto size : rolling::fleet_sizes)
    for (int delay = 1; delay <= 13; delay += size > 100 ? 12 : 1)
      for (const bool comes_back : {false, true}) {
        CAPTURE(size);
        CAPTURE(delay);
        fleet world(size, "10%:1m,100%:1m", size * 100 + 1);
        std::size_t missing = 0;
        world.on_candidate = [&](process& one) {
          if (one.samples_with_candidate >= delay) {
            rolling::crash(one);
            missing += comes_back ? 1 : 0;
          }
        };
        world.before_sample = [&] {
          for (; missing > 0; --missing)
            world.processes.push_back(world.fresh());
        };
        CHECK(world.run() == Step::ROLL_BACK);
        CHECK(world.progress.stage() == 1);
      }
}

TEST_CASE("it does not pass either if the crashed clients restart at once") {
  for (const auto size : {1U, 5U, 100U})
    for (int period = 1; period <= 12; ++period) {
      CAPTURE(size);
      CAPTURE(period);
      fleet world(size, "10%:1m,100%:1m");
      world.on_candidate = [&](process& one) {
        if (one.samples_with_candidate % period == 0)
          one.connection = ++world.last_number;
      };
      CHECK(world.run() == Step::ROLL_BACK);
      CHECK(world.progress.stage() == 1);
    }
}

TEST_CASE("under 1% of good changes roll back while clients are replaced") {
  constexpr double replaced_per_sample = 0.01 * 5 / 3'600;
  int runs = 0;
  int rolled_back = 0;
  for (const auto size : rolling::fleet_sizes)
    for (std::uint64_t seed = 0; seed < (size > 30 ? 1U : 150U); ++seed) {
      fleet world(size, "10%:5m,50%:10m,100%:15m", seed * 20'000 + size);
      std::binomial_distribution<std::size_t> replaced(size,
                                                       replaced_per_sample);
      world.before_sample = [&] {
        for (auto left = replaced(world.random); left > 0; --left)
          world.processes[world.random() % size] = world.fresh();
      };
      ++runs;
      rolled_back += world.run() == Step::ROLL_BACK ? 1 : 0;
    }
  MESSAGE(rolled_back << " of " << runs << " good changes were rolled back");
  CHECK(rolled_back * 100 < runs);
}

TEST_CASE("a rollback needs three bad samples in a row") {
  fleet world(10, "10%:1h,100%:1m");
  world.run(1);
  auto& canary =
      *std::ranges::find_if(world.processes, &process::has_reported_candidate);
  for (const bool is_healthy : {false, false, true, false, false}) {
    canary.is_healthy = is_healthy;
    world.sample();
    CHECK_FALSE(world.has_stopped());
  }
  CHECK(world.progress.evidence().baked_ms() == 0);
  world.sample();
  CHECK(world.last.kind() == Step::ROLL_BACK);
  CHECK(world.last.reason().starts_with("1 of 1 selected clients and 0 of 9"));
}

TEST_CASE("one new connection is a restart, and two are a crash loop") {
  for (const int restarts : {1, 2}) {
    fleet world(10, "10%:1m,100%:1m");
    world.on_candidate = [&](process& one) {
      if (one.samples_with_candidate <= restarts)
        one.connection = ++world.last_number;
    };
    CHECK(world.run() == (restarts == 1 ? Step::COMPLETE : Step::ROLL_BACK));
  }
}

TEST_CASE("a listener that only downloads again and again is a crash loop") {
  const auto outcome = [](bool listens, bool confirms) {
    fleet world(10, "10%:1m,100%:1m");
    for (auto& one : world.processes)
      one.listens = listens;
    world.on_candidate = [confirms](process& one) {
      ++one.downloads;
      one.has_confirmed = confirms;
    };
    return world.run();
  };
  CHECK(outcome(true, false) == Step::ROLL_BACK);
  CHECK(outcome(true, true) == Step::COMPLETE);
  CHECK(outcome(false, false) == Step::COMPLETE);
}

TEST_CASE("the downloads of another program are no crash loop") {
  fleet world(10, "10%:1m,100%:1m");
  world.on_candidate = [](process& one) {
    ++one.downloads;
    one.program = one.samples_with_candidate == 1 ? 2 : one.program;
  };
  world.before_sample = [&world] {
    if (is_counting(world.progress))
      for (auto& one : world.processes)
        one.program = 1;
  };
  CHECK(world.run() == Step::COMPLETE);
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
  fleet world(10, "20%:1m,100%:1m");
  world.on_candidate = rolling::crash;
  world.run(1);
  Step pause;
  pause.set_kind(Step::PAUSE);
  world.take(pause);
  world.resume();
  CHECK(world.run() == Step::ROLL_BACK);
  CHECK(world.reached() == 2);
}

TEST_CASE("a query does not make up for a mistyped service") {
  fleet world(10, "10%:10s,100%:10s");
  rolling::remove_instances(world);
  rolling::add_query(world, 0);
  world.plan.add_services("public/G/typo");
  CHECK(world.run() == Step::REFUSE);
}

TEST_CASE("a deployment to both groups pauses, and resuming takes a roster") {
  fleet world(20, "50%:1m,100%:1m");
  world.run(1);
  for (auto& one : world.processes)
    one = world.fresh();
  CHECK(world.run() == Step::PAUSE);
  world.resume();
  CHECK(world.run() == Step::COMPLETE);
}

TEST_CASE("checks go on while it is paused") {
  fleet world(10, "10%:1m,100%:1m");
  world.run(1);
  Step pause;
  pause.set_kind(Step::PAUSE);
  world.take(pause);
  for (int left = 50; left > 0; --left)
    world.sample();
  CHECK(world.progress.stage() == 1);
  world.on_candidate = rolling::crash;
  world.serve();
  for (int left = 3; left > 0; --left)
    world.sample();
  CHECK(world.last.kind() == Step::ROLL_BACK);
}

TEST_CASE("the loss of a member neither promotes nor rolls back") {
  fleet world(10, "10%:20s,100%:20s");
  world.run(1);
  world.is_settled = false;
  for (int sample = 0; sample < controller::settling; ++sample) {
    for (auto& one : world.processes) {
      one.is_alive = sample % 4 == 3 || !one.has_reported_candidate;
      one.connection = ++world.last_number;
    }
    world.sample();
  }
  CHECK(world.progress.evidence().baked_ms() == 0);
  world.is_settled = true;
  CHECK(world.run() == Step::COMPLETE);
}

TEST_CASE("moves that a leader cannot explain are no restarts") {
  fleet world(10, "10%:1m,100%:1m");
  const auto reconnect = [&world] {
    for (auto& one : world.processes)
      one.connection = ++world.last_number;
    world.sample();
  };
  world.run(1);
  world.leader = controller(interval);
  reconnect();
  world.is_complete = false;
  reconnect();
  world.is_complete = true;
  reconnect();
  CHECK(world.run() == Step::COMPLETE);
}

TEST_CASE("a new leader starts the bake time again") {
  fleet world(10, "10%:1m,100%:1m");
  world.run(1);
  for (int left = 10; left > 0; --left)
    world.sample();
  CHECK(world.progress.evidence().baked_ms() == 45'000);
  world.leader = controller(interval);
  world.sample();
  CHECK(world.progress.evidence().baked_ms() == 0);
  world.on_candidate = rolling::crash;
  CHECK(world.run() == Step::ROLL_BACK);
}

TEST_CASE("a stage of twice its size pauses first") {
  fleet world(10, "10%:10s,100%:10s");
  for (auto& one : world.processes)
    one.key = "10.0.0.1";
  CHECK(world.run() == Step::PAUSE);
  CHECK(world.last.reason().contains("would reach 10 of 10 clients"));
  CHECK(world.reached() == 0);
  world.resume();
  CHECK(world.run() == Step::COMPLETE);
}

TEST_CASE("it does not start without evidence, unless it is timed only") {
  for (const std::size_t size : {0U, 10U})
    for (const bool is_timed : {false, true}) {
      fleet world(size, "10%:10s,100%:10s");
      rolling::remove_instances(world, 4);
      world.plan.set_timed_only(is_timed);
      CHECK(world.run() == (is_timed ? Step::COMPLETE : Step::REFUSE));
      CHECK(world.reached() == (is_timed ? size : 0));
    }
}

TEST_CASE("clients that do not fetch the candidate pause it") {
  fleet world(10, "50%:10s,100%:10s");
  for (auto& one : world.processes)
    one.fetches = false;
  CHECK(world.run() == Step::PAUSE);
  CHECK(world.last.reason().contains("only 0 of 5 selected clients"));
  CHECK(world.progress.stage() == 1);
}

TEST_CASE("a query decides for clients without instances") {
  const auto outcome = [](std::optional<double> value, bool is_timed = false) {
    fleet world(10, "10%:10s,100%:10s");
    rolling::remove_instances(world);
    rolling::add_query(world, value);
    world.plan.set_timed_only(is_timed);
    return world.run();
  };
  CHECK(outcome(0.01) == Step::COMPLETE);
  CHECK(outcome(0.02) == Step::ROLL_BACK);
  CHECK(outcome(std::nullopt) == Step::PAUSE);
  CHECK(outcome(std::nullopt, true) == Step::PAUSE);
}

TEST_CASE("a series without a value hides no violation, and never promotes") {
  const auto outcome = [](double greatest) {
    fleet world(10, "10%:10s,100%:10s");
    rolling::add_query(world, greatest);
    world.checks[0].problem = "a series is NaN";
    return world.run();
  };
  CHECK(outcome(0.02) == Step::ROLL_BACK);
  CHECK(outcome(0.01) == Step::PAUSE);
}

TEST_CASE("a query that fails every other time never promotes") {
  fleet world(10, "10%:10s,100%:10s");
  rolling::add_query(world, 0);
  world.before_sample = [&] {
    world.checks[0].value = world.checks[0].value == 0 ? 1 : 0;
  };
  CHECK(world.run() == Step::PAUSE);
  CHECK(world.progress.stage() == 1);
}

TEST_CASE("zones and networks add their clients") {
  fleet world(10, "zone=a:10s,network=10.0.0.8/29:10s,zone=b:10s,100%:10s");
  world.processes[0].zone = "a";
  world.run(1);
  CHECK(world.reached() == 1);
  world.run(2);
  CHECK(world.reached() == 4);
  CHECK(world.run() == Step::PAUSE);
  CHECK(world.last.reason() == "stage 3 (zone=b) has no healthy client");
}

TEST_CASE("a client's instances are found through its naming connection") {
  fleet world(1, "100%:10s");
  world.sample();
  auto seen = world.observe();
  seen.instances[0].address = "172.16.0.1";
  const auto decide = [&] {
    controller leader(interval);
    Step step;
    for (int left = controller::roll_call_max;
         left > 0 && step.kind() == Step::REPORT; --left)
      step = leader.decide({world.plan, 1, world.progress, {}}, seen, {});
    return step.kind();
  };
  CHECK(decide() == Step::REFUSE);
  auto& connection = *seen.readers.add_connections();
  connection.set_id(world.processes[0].connection);
  connection.set_key(world.processes[0].key);
  CHECK(decide() == Step::ENTER_STAGE);
}
