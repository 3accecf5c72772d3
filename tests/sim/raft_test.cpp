// Seeds of the simulation, and that they can be trusted to be repeated.
#include <doctest/doctest.h>

#include <algorithm>
#include <string_view>

#include "tests/sim/raft/world.hpp"
#include "tests/sim/sick/faults.hpp"

using namespace muster;
using namespace muster::sim;

namespace {

constexpr std::uint64_t trouble_ms = 60'000;

} // namespace

TEST_CASE("no seed breaks what the paper promises") {
  report sum;
  for (std::uint64_t seed = 1; seed <= 300; ++seed) {
    CAPTURE(seed); // again: raft_sim --seed N
    const auto r = run(seed, trouble_ms);
    CAPTURE(r.scene);
    REQUIRE(r.violation == "");
    sum.add(r);
  }
  // Nothing of all this was idle.
  CHECK(sum.acknowledged > 100'000);
  CHECK(sum.reads > 10'000);
  CHECK(sum.leaders > 1'000);
  CHECK(sum.crashes > 1'000);
  CHECK(sum.changes > 1'000);
  CHECK(sum.snapshots > 100);
  CHECK(sum.given_up > 200);
  CHECK(sum.begun_anew > 100);
}

TEST_CASE("nothing is lost by those who give their replicas up") {
  report sum;
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    CAPTURE(seed); // again: raft_sim --world departures --seed N
    const auto r = run(seed, trouble_ms, departures(seed));
    CAPTURE(r.scene);
    REQUIRE(r.violation == "");
    sum.add(r);
  }
  CHECK(sum.given_up > 500);
  CHECK(sum.begun_anew > 500);
}

TEST_CASE("what operators do to a minority changes nothing for the majority") {
  report sum;
  for (std::uint64_t seed = 1; seed <= 150; ++seed) {
    CAPTURE(seed); // again: raft_sim --world mistakes --seed N
    const auto r = run(seed, trouble_ms, mistakes(seed));
    CAPTURE(r.scene);
    REQUIRE(r.violation == "");
    sum.add(r);
  }
  CHECK(sum.mistakes > 300);
  CHECK(sum.diverged > 200);
  CHECK(sum.rebuilt > 300);
  // Here a member leaves with an entry that the others commit afterwards.
  const std::uint64_t rare = 20'261'233'027;
  CHECK(run(rare, 60'000, mistakes(rare)).violation == "");
}

TEST_CASE("writes return after each adversary") {
  for (const auto* name :
       {"torn", "swizzle", "rolling", "bridge", "misplacing", "flapping",
        "deaf"}) {
    CAPTURE(name);
    report sum;
    for (std::uint64_t seed = 1; seed <= 6; ++seed) {
      CAPTURE(seed); // again: raft_sim --world NAME --seed N
      const auto r =
          run(seed, trouble_ms, adversity(*adversary_named(name), seed));
      CAPTURE(r.scene);
      REQUIRE(r.violation == "");
      sum.add(r);
    }
    // Nothing of all this was idle; over a bridge writes go on.
    CHECK(sum.episodes.size() > 20);
    const auto felt = std::ranges::count_if(
        sum.episodes, [](const auto& e) { return e.longest_ms > 1'000; });
    CHECK((felt > 0) == (std::string_view(name) != "bridge"));
  }
  CHECK_FALSE(adversary_named("nobody"));
}

TEST_CASE("elections in a fixed order keep the same promises") {
  report sum;
  for (std::uint64_t seed = 1; seed <= 60; ++seed) {
    CAPTURE(seed); // again: raft_sim --world failover --seed N
    const auto r = run(seed, trouble_ms, failover(seed));
    CAPTURE(r.scene);
    REQUIRE(r.violation == "");
    sum.add(r);
  }
  CHECK(sum.leaders > 300);
}

TEST_CASE("a sick node steps aside, and only if that helps") {
  for (std::uint64_t seed = 1; seed <= sick_seeds_per_round; ++seed) {
    CAPTURE(seed); // again: raft_sim --world sick --seed N
    const auto r = run_sick(seed);
    CHECK(r.violation == "");
    CHECK(r.acknowledged > 100);
  }
}

TEST_CASE("the same seed is the same run") {
  for (std::uint64_t seed = 1; seed <= 20; ++seed)
    CHECK(run(seed, trouble_ms).trace == run(seed, trouble_ms).trace);
  CHECK(run(1, trouble_ms).trace != run(2, trouble_ms).trace);
}

TEST_CASE("a calm group of three takes every command") {
  weather calm;
  calm.propose = 500'000;
  calm.read = 200'000;
  const auto r = run(7, trouble_ms, calm);
  CHECK(r.violation == "");
  CHECK(r.leaders == 1);
  CHECK(r.acknowledged > 1'000);
  CHECK(r.reads > 100);
}
