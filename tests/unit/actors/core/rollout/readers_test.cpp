// What each kind of departure says about a change.
#include "tests/unit/actors/core/rollout/world.hpp"

using namespace muster::rollout;
using namespace muster::rollout::simulation;

namespace {
namespace leaving {

void crash_after(world& site, int seconds, bool runs_hooks = false) {
  site.with_change = [&site, seconds, runs_hooks](process& client) {
    if (site.now - client.changed_at >= seconds)
      site.crash(client, runs_hooks);
  };
}

/// The first process at each address reads the config, and the second does not.
world with_neighbors(const process& reader, const process& neighbor) {
  world site("10%:1m,50%:1m,100%:1m");
  for (int left = 6; left > 0; --left) {
    const auto key = site.new_address();
    for (auto model : {reader, neighbor}) {
      model.key = key;
      site.add(1, model);
    }
  }
  return site;
}

process& neighbor_of_canary(world& site) {
  return *std::ranges::find_if(site.processes, [&](const process& other) {
    return !other.reads && other.key == site.canary().key;
  });
}

} // namespace leaving
} // namespace

TEST_CASE("a crash on receipt is rolled back within 20 seconds") {
  for (const auto via : {transport::grpc, transport::long_poll})
    for (const bool runs_hooks : {false, true}) {
      world site("10%:1m,100%:1m");
      site.add(10, {.via = via});
      leaving::crash_after(site, 0, runs_hooks);
      CHECK(site.run() == Step::ROLL_BACK);
      CHECK(site.reached() == 1);
      CHECK(
          site.last.reason().starts_with("1 of 1 selected clients and 0 of 9"));
      // A long poll's heartbeats have to stop first.
      CHECK(site.now - site.canary().ended_at
            <= (via == transport::grpc || runs_hooks ? 20 : 30));
    }
}

TEST_CASE("a config that crashes within the bake time never passes stage 1") {
  for (const std::size_t size : {3, 10, 100})
    for (const int delay : {1, 5, 20, 35, 60})
      for (const bool runs_hooks : {false, true}) {
        CAPTURE(size);
        CAPTURE(delay);
        CAPTURE(runs_hooks);
        world site(size, "10%:1m,100%:1m");
        leaving::crash_after(site, delay, runs_hooks);
        CHECK(site.run() == Step::ROLL_BACK);
        CHECK(site.reached() <= std::max<std::size_t>(2, size / 10));
      }
}

TEST_CASE("a client that restarts once is deployed, and twice is in a loop") {
  for (const int restarts : {1, 2}) {
    world site(10, "10%:2m,100%:1m");
    site.run(1);
    int left = restarts;
    site.with_change = [&](process& client) {
      if (site.now - client.changed_at < 40 || left-- <= 0)
        return;
      site.stop(client);
      site.start(client, client.key);
    };
    CHECK(site.run() == (restarts == 1 ? Step::COMPLETE : Step::ROLL_BACK));
  }
}

TEST_CASE("a scale-in that takes the canary makes the stage try another") {
  world site(4, "10%:1m,100%:1m");
  site.run(1);
  site.run_for(15);
  site.stop(site.canary());
  site.run_for(90);
  CHECK(site.progress.stage() == 1);
  CHECK(site.reached() == 2);
  CHECK(site.run() == Step::COMPLETE);
}

TEST_CASE("a stage without a selected client does not bake, and is repeated") {
  world site(4, "10%:1h,100%:1m");
  site.run(1);
  site.run_for(60);
  const auto first = site.canary().key;
  site.stop(site.canary());
  site.run_for(25);
  const auto baked_ms = site.progress.evidence().baked_ms();
  site.run_for(25);
  CHECK(site.progress.evidence().waits_for() == "no selected client is left");
  CHECK(site.progress.evidence().baked_ms() == baked_ms);
  site.run_for(60);
  CHECK(site.reached() == 2);
  CHECK(site.last.reason().ends_with("a client that got the change has left"));
  site.leader = controller(interval);
  site.run_for(20);
  const auto& departed = site.progress.evidence().departed_clients();
  CHECK(std::vector(departed.begin(), departed.end()) == std::vector{first});
}

TEST_CASE("the pause before a service's last client names the one that left") {
  world site(2, "10%:1m,100%:1m");
  site.run(1);
  site.run_for(30);
  site.stop(site.canary());
  CHECK(site.run() == Step::PAUSE);
  CHECK(site.last.reason().contains(
      "the last client of a service, after one that got the change has left"));
  CHECK(site.progress.evidence().services(0).control().clients() == 1);
  site.sample();
  const auto& evidence = site.progress.evidence();
  REQUIRE(evidence.departed_clients_size() == 1);
  CHECK(evidence.departed_clients(0) == site.canary().key);
  CHECK(evidence.services(0).is_concerned());
  CHECK(evidence.services(0).left() == 1);
  site.steer(Step::RESUME);
  CHECK(site.run() == Step::COMPLETE);
}

TEST_CASE("a new leader spares the last client after a resume, too") {
  world site("50%:1m,100%:1m");
  site.add(2, {.service = 0});
  site.add(5, {.service = 1});
  site.run(1);
  site.run_for(30);
  for (auto& client : site.processes)
    if (client.has_change())
      site.stop(client);
  REQUIRE(site.run() == Step::PAUSE);
  site.steer(Step::RESUME);
  site.lose_member();
  leaving::crash_after(site, 30);
  CHECK(site.run() == Step::PAUSE);
  for (const int service : {0, 1})
    CHECK(site.count([service](const process& client) {
      return client.service == service && client.is_alive();
    }) == 1);
}

TEST_CASE("accepting losses does not give the change to a last client") {
  for (const int size : {3, 5}) {
    CAPTURE(size);
    world site("50%:1m,100%:1m");
    site.add(2, {.service = 0});
    site.add(static_cast<std::size_t>(size), {.service = 1});
    site.run(1);
    site.run_for(30);
    for (auto& client : site.processes)
      if (client.has_change())
        site.stop(client);
    REQUIRE(site.run() == Step::PAUSE);
    REQUIRE(site.last.reason().ends_with(" clients left"));
    site.steer(Step::RESUME);
    leaving::crash_after(site, 30);
    CHECK(site.run() == Step::PAUSE);
    CHECK(site.last.reason().contains("would take the last client"));
    for (const int service : {0, 1})
      CHECK(site.count([service](const process& client) {
        return client.service == service && client.is_alive();
      }) == 1);
    site.sample();
    const auto& evidence = site.progress.evidence();
    CHECK(evidence.departed_clients_size() == size);
    CHECK(std::ranges::count_if(evidence.services(),
                                &wire::Evidence::Service::is_concerned)
          == 1);
  }
}

TEST_CASE("a change that crashes few of the readers does not complete") {
  for (std::uint64_t seed = 1; seed <= 10; ++seed)
    for (const std::size_t victims : {1, 2}) {
      CAPTURE(seed);
      world site("25%:1m,100%:1m", seed);
      site.add(18, {.service = 0, .registers = false});
      site.add(victims, {.service = 1, .registers = false});
      site.with_change = [&site](process& client) {
        if (client.service == 1)
          site.crash(client);
      };
      CHECK(site.run() != Step::COMPLETE);
    }
}

TEST_CASE("the evidence tells a service from its program") {
  world site("50%:1m,100%:1m");
  site.add(4, {.app = "shop"});
  site.run(1);
  site.run_for(10);
  std::map<std::string, bool> is_program;
  for (const auto& row : site.progress.evidence().services())
    is_program[row.name()] = row.is_program();
  CHECK(is_program
        == std::map<std::string, bool>{{"public/G/s0", false}, {"shop", true}});
}

TEST_CASE("another program's instance does not vouch for a reader") {
  for (const auto via : {transport::grpc, transport::long_poll}) {
    auto site = leaving::with_neighbors({.registers = false, .via = via},
                                        {.reads = false, .via = via});
    leaving::crash_after(site, 0);
    CHECK(site.run() == Step::ROLL_BACK);
    CHECK(site.reached() == 1);
  }
}

TEST_CASE("another program's instance does not count against a reader") {
  for (const bool has_names : {false, true})
    for (const bool is_gone : {false, true}) {
      auto site = leaving::with_neighbors(
          {.registers = false, .app = has_names ? "worker" : ""},
          {.reads = false, .app = has_names ? "gateway" : ""});
      site.run(1);
      auto& neighbor = leaving::neighbor_of_canary(site);
      neighbor.is_healthy = false;
      if (is_gone)
        site.kill(neighbor);
      CHECK(site.run()
            == (has_names || is_gone ? Step::COMPLETE : Step::PAUSE));
    }
}

TEST_CASE("a reader's own instance that fails rolls the change back") {
  for (const bool deregisters : {false, true}) {
    world site(5, "10%:2m,100%:1m");
    site.config_name = "s0.yaml";
    site.with_change = [&](process& client) {
      client.is_healthy = false;
      client.has_deregistered = deregisters;
    };
    CHECK(site.run() == Step::ROLL_BACK);
    CHECK(site.reached() == 1);
  }
}

TEST_CASE("newcomers that download the change and disappear count against it") {
  for (const auto via : {transport::grpc, transport::long_poll})
    for (const int attempts : {1, 5}) {
      world site("10%:10s,100%:3m");
      site.add(4, {.via = via});
      site.run(2);
      for (int attempt = 0; attempt < attempts; ++attempt)
        site.after(10 * attempt + 10, [&site] {
          site.crash(site.start(site.canary(), "10.9.0.1", 20));
        });
      CHECK(site.run() == (attempts == 1 ? Step::PAUSE : Step::ROLL_BACK));
    }
}

TEST_CASE("failed starts pause a program that never confirms") {
  for (const bool shares_address : {false, true})
    for (const int attempts : {2, 8}) {
      world site("10%:10s,100%:2m");
      site.add(4, {.via = transport::long_poll, .confirms = false});
      site.run(2);
      for (int attempt = 0; attempt < attempts; ++attempt)
        site.after(5 * attempt + 30, [&site, shares_address] {
          const auto key = shares_address ? "10.9.0.1" : site.new_address();
          site.crash(site.start(site.canary(), key, 20));
        });
      CHECK(site.run() == (attempts == 2 ? Step::COMPLETE : Step::PAUSE));
    }
}

TEST_CASE("one of two readers at an address leaves only once") {
  for (const auto* worker : {"s1", "worker"})
    for (const auto via : {transport::grpc, transport::long_poll}) {
      auto site = leaving::with_neighbors(
          {.via = via, .app = "s0"}, {.service = 1, .via = via, .app = worker});
      site.run(1);
      site.run_for(25);
      site.stop(*std::ranges::find_if(site.processes, [](const process& each) {
        return each.service == 1 && each.has_change();
      }));
      CHECK(site.run() == Step::COMPLETE);
      for (const auto& row : site.progress.evidence().services())
        CHECK(row.left() <= 1);
    }
}

TEST_CASE("a tool that downloads the change is no newcomer") {
  world site(4, "10%:10s,100%:3m");
  site.run(2);
  for (int attempt = 0; attempt < 5; ++attempt)
    site.after(10 * attempt + 10, [&site] {
      site.kill(site.start({.registers = false, .via = transport::polling},
                           site.canary().key));
    });
  CHECK(site.run() == Step::COMPLETE);
}

TEST_CASE("a change does not complete while a service has lost its clients") {
  world site(20, "10%:10s,100%:2m");
  site.add(2, {.service = 1});
  while (site.progress.threshold() != everyone)
    site.sample();
  site.run_for(60);
  for (auto& client : site.processes)
    if (client.service == 1)
      site.stop(client);
  CHECK(site.run() == Step::PAUSE);
  CHECK(site.last.reason().ends_with("has only 0 of its 2 clients left"));
  const auto& concerned = site.progress.evidence().services(0);
  CHECK((concerned.is_concerned() && concerned.name() == "public/G/s1"));
  site.steer(Step::RESUME);
  CHECK(site.run() == Step::COMPLETE);
}

TEST_CASE("an outage of both groups pauses") {
  world site(20, "50%:1m,100%:1m");
  site.run(1);
  for (auto& client : site.processes)
    site.kill(client);
  CHECK(site.run() == Step::PAUSE);
}

TEST_CASE(
    "an upgrade during a stage loses no client that does not listen yet") {
  world site(10, "50%:1m,100%:1m");
  site.is_upgraded = false;
  site.run(1);
  site.is_upgraded = true;
  for (auto& client : site.processes)
    if (client.key != site.canary().key)
      client.is_known = false;
  site.run_for(40);
  CHECK(site.progress.evidence().waits_for().empty());
  CHECK(site.progress.evidence().services(0).left() == 0);
}

TEST_CASE("a client that only polls is judged by its instance") {
  world site("10%:1m,100%:1m");
  site.add(5, {.via = transport::polling});
  leaving::crash_after(site, 0);
  CHECK(site.run() == Step::ROLL_BACK);
  CHECK(site.reached() == 1);
}
