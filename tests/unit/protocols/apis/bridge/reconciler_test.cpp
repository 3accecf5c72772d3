// The reconciler between two simulated registries, in simulated time.
#include <doctest/doctest.h>

#include <algorithm>
#include <deque>
#include <memory>
#include <random>
#include <set>
#include <string>

#include "protocols/apis/bridge/rules/reconciler.hpp"

using namespace muster;
using namespace muster::bridge;

namespace {

using port_set = std::set<int>;

instance at_port(int port) {
  instance made;
  made.ip = "127.0.0.1";
  made.port = static_cast<std::uint16_t>(port);
  return made;
}

instance_list list_of(const instance_map& instances) {
  instance_list list;
  for (const auto& [where, listed] : instances)
    list.push_back(listed);
  return list;
}

/// As with HTTP clients of Nacos, the remote side has one record per address,
/// and its lists are half a second old.
struct two_registries {
  static constexpr milliseconds tick{100}, listing_delay{500};
  static constexpr registry_traits traits{listing_delay, true};
  const service_key key{"public", "G", "web"};

  instance_map remote, muster, drained;
  port_set disabled_by_operator; ///< on the remote side
  std::set<address> kept_offline;
  instance_list imports;
  std::uint64_t stored_digest = 0;
  std::deque<instance_map> cached{5};
  std::unique_ptr<reconciler> core = std::make_unique<reconciler>("b", traits);
  steady_time now{milliseconds{1'000}};
  int writes = 0;
  bool is_cut = false, loses_marks = false, ignores_writes = false;
  bool refuses_writes = false;

  static void add(instance_map& side, int port) {
    side[address_of(at_port(port))] = at_port(port);
  }
  static void remove(instance_map& side, int port) {
    side.erase(address_of(at_port(port)));
  }

  void change_leader() {
    const auto held = core->held_services();
    core = std::make_unique<reconciler>("b", traits);
    core->load_holds(held);
    core->load_imports(key, imports, stored_digest);
  }

  void write(const export_step& step) {
    ++writes;
    core->finish(step, is_cut || refuses_writes ? "refused" : "", now);
    if (is_cut || refuses_writes || ignores_writes)
      return;
    const auto where = address_of(step.copy);
    if (!step.is_removal)
      remote[where] = loses_marks ? at_port(where.port) : step.copy;
    else if (const auto removed = remote.extract(where))
      CHECK(is_copy(removed.mapped()));
    if (step.lifts_override)
      disabled_by_operator.erase(where.port);
    if (!step.is_removal && disabled_by_operator.contains(where.port))
      remote[where].enabled = false;
  }

  void run(int ms) {
    for (const auto end = now + milliseconds{ms}; now < end; now += tick) {
      cached.pop_front();
      cached.push_back(remote);
      core->observe_local(key,
                          {.originals = muster,
                           .drained = drained,
                           .kept_offline = kept_offline},
                          now);
      if (is_cut)
        core->note_outage(now);
      else
        core->observe_namespace(key.space, {{key, list_of(cached.front())}},
                                now, now);
      for (const auto& step : core->plan_imports(now, 1'000)) {
        ++writes;
        imports = step.copies.value_or(imports);
        stored_digest = step.digest;
        for (const auto& original : step.to_disable)
          drained[address_of(original)] = original;
        for (const auto& original : step.to_enable)
          drained.erase(address_of(original));
        core->finish(step, {}, now);
      }
      for (const auto& step : core->plan_exports(now, 1'000).steps)
        write(step);
    }
  }

  static port_set ports_in(const instance_list& instances) {
    port_set ports;
    for (const auto& listed : instances)
      ports.insert(listed.port);
    return ports;
  }
  port_set in_remote() const { return ports_in(list_of(remote)); }
  port_set in_muster() const {
    auto ports = ports_in(imports);
    ports.merge(ports_in(list_of(muster)));
    return ports;
  }
};

} // namespace

TEST_CASE_FIXTURE(two_registries, "the last copy of a service stays longer") {
  add(remote, 1);
  add(remote, 2);
  run(1'000);
  remove(remote, 1);
  run(1'500);
  CHECK(in_muster() == port_set{2});
  remove(remote, 2);
  run(29'000);
  CHECK(in_muster() == port_set{2});
  run(2'000);
  CHECK(in_muster().empty());
  add(remote, 3);
  run(1'000);
  CHECK(in_muster() == port_set{3});
}

TEST_CASE_FIXTURE(two_registries, "clients get time after an outage") {
  add(remote, 1);
  add(muster, 2);
  run(5'000);
  is_cut = true;
  remote.clear();
  run(60'000);
  is_cut = false;
  run(100);
  CHECK(in_remote() == port_set{2});
  run(29'000);
  CHECK(in_muster() == port_set{1, 2});
  run(2'000);
  CHECK(in_muster() == port_set{2});
}

TEST_CASE_FIXTURE(two_registries, "a mass removal outlasts the leader") {
  auto* side = &remote;
  bool is_confirmed = true;
  SUBCASE("of imports") {}
  SUBCASE("of exports") {
    side = &muster;
  }
  SUBCASE("until an instance returns") {
    is_confirmed = false;
  }
  for (int port = 1; port <= 10; ++port)
    add(*side, port);
  run(5'000);
  add(*side, 11);
  run(1'000);
  side->erase(side->begin(), std::prev(side->end()));
  run(300);
  side->clear();
  run(40'000);
  change_leader();
  // A new leader would not take so few for a mass removal.
  std::erase_if(remote, [](const auto& copy) { return copy.first.port > 3; });
  std::ranges::fill(cached, remote);
  imports.resize(std::min<std::size_t>(imports.size(), 3));
  change_leader();
  run(40'000);
  CHECK(imports.size() + remote.size() == 3);
  CHECK(core->summarize(now).at(0).held == 3);
  if (is_confirmed)
    CHECK(core->confirm_removal(key, now) == 3);
  else
    add(*side, 20);
  CHECK(core->unfinished_confirmations() == (is_confirmed ? 1U : 0U));
  if (is_confirmed && side == &muster) {
    is_cut = true;
    run(1'000);
    CHECK(core->unfinished_confirmations() == 1);
    is_cut = false;
  }
  run(1'000);
  CHECK(core->unfinished_confirmations() == 0);
  CHECK(in_muster() == (is_confirmed ? port_set{} : port_set{20}));
  CHECK(in_remote() == in_muster());
  CHECK(core->held_services().empty());
}

TEST_CASE_FIXTURE(two_registries, "clients get time after a restore") {
  add(remote, 1);
  add(muster, 2);
  run(5'000);
  muster.clear();
  change_leader();
  core->note_start(now);
  run(29'000);
  CHECK(in_remote() == port_set{1, 2});
  run(2'000);
  CHECK(in_remote() == port_set{1});
}

TEST_CASE_FIXTURE(two_registries, "a move replaces the original only once") {
  add(remote, 1);
  run(1'000);
  add(muster, 1);
  run(100);
  CHECK(is_copy(remote.begin()->second));
  add(remote, 1);
  run(10'000);
  CHECK(!is_copy(remote.begin()->second));
}

TEST_CASE_FIXTURE(two_registries, "a copy without its mark is not renewed") {
  loses_marks = true;
  add(muster, 1);
  run(10'000);
  CHECK(core->live_exports(key).empty());
  muster.clear();
  run(1'000);
  remote.clear();
  run(31'000);
  CHECK(in_muster().empty());
  CHECK(in_remote().empty());
}

TEST_CASE_FIXTURE(two_registries, "writes without effect are reported") {
  ignores_writes = true;
  add(muster, 1);
  run(30'000);
  CHECK(writes == 3);
  CHECK(core->summarize(now).at(0).problems.size() == 1);
  ignores_writes = false;
  run(10'000);
  CHECK(in_remote() == port_set{1});
  CHECK(core->summarize(now).at(0).problems.empty());
}

TEST_CASE_FIXTURE(two_registries, "an export needs an original to return") {
  add(muster, 1);
  run(5'000);
  muster.clear();
  run(5'000);
  REQUIRE(in_remote() == port_set{1});
  remote.clear();
  run(10'000);
  CHECK(in_remote().empty());
}

TEST_CASE_FIXTURE(two_registries, "a refused write is repeated promptly") {
  refuses_writes = true;
  add(muster, 1);
  run(15'000);
  refuses_writes = false;
  run(2'500);
  CHECK(in_remote() == port_set{1});
}

TEST_CASE_FIXTURE(two_registries, "only an operator's drain outlives a move") {
  for (const int port : {1, 2}) {
    add(remote, port);
    remote[address_of(at_port(port))].enabled = false;
  }
  disabled_by_operator.insert(2);
  run(1'000);
  REQUIRE(drained.size() == 2);
  remote.clear();
  add(muster, 1);
  add(muster, 2);
  run(10'000);
  CHECK(ports_in(list_of(drained)) == port_set{2});
}

TEST_CASE_FIXTURE(two_registries, "a drain that nobody saw ends with a move") {
  add(remote, 1);
  add(muster, 2);
  run(5'000);
  // The second is an operator's decision about a copy.
  disabled_by_operator = {1, 2};
  remote[address_of(at_port(2))].enabled = false;
  remove(remote, 1);
  run(1'000);
  add(muster, 1);
  run(10'000);
  CHECK(disabled_by_operator == port_set{2});
}

TEST_CASE_FIXTURE(two_registries, "an override that an operator keeps stays") {
  add(remote, 1);
  add(drained, 1);
  kept_offline.insert(address_of(at_port(1)));
  run(1'000);
  CHECK(drained.size() == 1);
  kept_offline.clear();
  run(1'000);
  CHECK(drained.empty());
}

TEST_CASE_FIXTURE(two_registries, "an outdated read removes nothing") {
  add(remote, 1);
  run(1'000);
  core->observe_remote(key, {}, now - 2 * tick, now);
  core->observe_namespace(key.space, {}, now - 2 * tick, now);
  CHECK(core->plan_imports(now + 2 * long_removal_delay, 1'000).empty());
}

TEST_CASE("a gradual mass removal includes its first services") {
  reconciler core("b", {});
  service_listing listing;
  for (int port = 1; port <= 12; ++port)
    listing[{"public", "G", std::to_string(port)}].push_back(at_port(port));
  steady_time now;
  for (int second = 0; second < 60; ++second) {
    now += milliseconds{1'000};
    core.observe_namespace("public", listing, now, now);
    for (const auto& step : core.plan_imports(now, 1'000)) {
      CHECK(second == 0);
      core.finish(step, {}, now);
    }
    if (!listing.empty())
      listing.erase(listing.begin());
  }
  CHECK(core.summarize(now).size() == 12);
}

TEST_CASE("both sides converge after random moves, cuts and elections") {
  for (unsigned seed = 0; seed < 25; ++seed) {
    CAPTURE(seed);
    std::mt19937 random(seed);
    two_registries world;
    std::map<int, instance_map*> clients;
    two_registries::add(world.remote, 100);
    two_registries::add(world.muster, 101);
    world.run(1'000);
    for (int step = 0; step < 30; ++step) {
      const auto port = static_cast<int>(1 + random() % 4);
      if (const auto client = clients.extract(port))
        two_registries::remove(*client.mapped(), port);
      if (const auto choice = random() % 3; choice != 0) {
        clients[port] = choice == 1 ? &world.remote : &world.muster;
        two_registries::add(*clients[port], port);
      }
      world.run(1'000);
      if (random() % 5 == 0)
        world.change_leader();
      world.is_cut = random() % 5 == 0;
      world.run(3'000);
      REQUIRE(world.in_muster().contains(100));
      REQUIRE(world.in_remote().contains(101));
    }
    world.is_cut = false;
    world.run(35'000);
    port_set running{100, 101};
    for (const auto& [port, side] : clients)
      running.insert(port);
    CHECK(world.in_muster() == running);
    CHECK(world.in_remote() == running);
    const auto writes = world.writes;
    world.change_leader();
    world.run(5'000);
    CHECK(world.writes == writes);
    CHECK(!world.core->next_export());
  }
}
