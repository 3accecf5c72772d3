// Whether a failed probe counts, with simulated witnesses and targets.
#include <doctest/doctest.h>

#include <algorithm>
#include <map>
#include <ostream>
#include <random>
#include <tuple>
#include <vector>

#include "actors/core/checks/confirmation.hpp"

using namespace muster;
using namespace muster::checks;
using namespace std::chrono_literals;
using ruling = confirmation::ruling;

namespace {

enum class role : std::uint8_t { sighted, blind, old, busy, frozen };

constexpr milliseconds tick{50};
constexpr milliseconds latency_max{100};
constexpr std::uint64_t seeds = 400;

/// The owner of one check, and the other members. Member `n` has the ID n + 1.
struct simulation {
  std::mt19937_64 random{1};
  confirmation core;
  steady_time now{1h};
  std::vector<role> others;
  probed_check check{{"web"}, "v1", "app:80", 2s};
  bool is_owner_blind = false;
  bool is_target_up = true;
  bool is_owner_refused = false;
  opinion success = opinion::passes;
  observation own_failure = observation::unreachable;
  std::size_t questions = 0;
  std::multimap<steady_time, std::tuple<probe_id, node_id, opinion>> in_flight;

  int below(std::size_t limit) { return static_cast<int>(random() % limit); }

  void set_others(std::vector<role> roles, std::size_t not_up = 0) {
    others = std::move(roles);
    std::vector<confirmation::candidate> candidates(others.size());
    for (std::size_t index = 0; index < others.size(); ++index)
      candidates[index] = {node_id{index + 1}, index >= not_up};
    core.set_candidates(std::move(candidates));
  }

  void send(node_id to, probe_id id) {
    ++questions;
    const auto member = others.at(to.value - 1);
    auto arrival = now + tick * (1 + below(latency_max / tick));
    auto given = member == role::old ? opinion::abstains : opinion::undecided;
    if (member == role::sighted || member == role::blind)
      given =
          member == role::sighted && is_target_up ? success : opinion::fails;
    if (given == opinion::fails)
      arrival += check.duration_max;
    if (member != role::frozen)
      in_flight.emplace(arrival, std::tuple(id, to, given));
  }

  /// Runs one probe until it is decided. Most failures take the whole timeout.
  ruling probe() {
    const bool passes = is_target_up && !is_owner_blind;
    const auto ends_at =
        now + (passes || is_owner_refused ? tick : check.duration_max);
    const auto latest =
        ends_at + check.duration_max + confirmation::response_grace;
    const auto id = core.begin(check, now);
    std::vector<confirmation::decision> decided;
    const auto keep = [&](std::optional<confirmation::decision> decision) {
      if (decision)
        decided.push_back(*decision);
    };
    while (decided.empty() && now < latest) {
      for (const auto& batch : core.take_batches())
        for (const auto& question : batch.questions)
          send(batch.witness, question.probe);
      now += tick;
      if (now == ends_at)
        keep(core.finish(id, passes ? observation::passed : own_failure, now));
      while (!in_flight.empty() && in_flight.begin()->first <= now) {
        const auto [about, from, given] =
            in_flight.extract(in_flight.begin()).mapped();
        keep(core.receive(about, from, given, "seen", now));
      }
      for (const auto& decision : core.take_expired(now))
        keep(decision);
    }
    REQUIRE(decided.size() == 1);
    REQUIRE(decided[0].probe == id);
    CHECK((decided[0].result == ruling::overruled)
          == (decided[0].evidence == "seen"));
    return decided[0].result;
  }

  std::size_t disputed() {
    const auto& summary = core.poll_disputes(now);
    return summary ? summary->checks : 0;
  }
};

simulation seeded(std::uint64_t seed) {
  simulation out;
  out.random.seed(seed);
  out.check.key = {std::to_string(seed)};
  out.check.duration_max = 100ms * (1 + out.below(30));
  return out;
}

/// One witness sees the target. With at least four members, one may be blind.
std::vector<role> roles_with_one_sighted(simulation& world) {
  std::vector<role> roles(1 + world.below(6), role::sighted);
  for (std::size_t index = 1; index < roles.size(); ++index)
    roles[index] = world.below(2) == 0 ? role::old : role::sighted;
  if (roles.size() >= 3 && world.below(4) != 0)
    roles[1] = role::blind;
  std::ranges::shuffle(roles, world.random);
  return roles;
}

} // namespace

TEST_CASE("blind members never make a healthy target fail") {
  for (std::uint64_t seed = 0; seed < seeds; ++seed) {
    CAPTURE(seed);
    auto world = seeded(seed);
    const auto roles = roles_with_one_sighted(world);
    world.is_owner_blind = true;
    for (int spell = 0; spell < 4; ++spell) {
      world.set_others(roles);
      world.check.is_failing = world.below(2) == 0;
      CHECK(world.probe() == ruling::overruled);
      // For a while, the members that could contradict have no opinion.
      for (auto& member : world.others)
        if (member == role::sighted)
          member = world.below(2) == 0 ? role::busy : role::frozen;
      const auto pace = 1s * (1 + world.below(20));
      for (const auto end = world.now + 20s; world.now < end; world.now += pace)
        CHECK(world.probe() == ruling::postponed);
    }
  }
}

TEST_CASE("a real failure counts in limited time, whatever the others do") {
  for (std::uint64_t seed = 0; seed < seeds; ++seed) {
    CAPTURE(seed);
    auto world = seeded(seed);
    std::vector<role> roles(world.below(7));
    for (auto& member : roles)
      member = static_cast<role>(world.below(5));
    world.set_others(roles);
    world.is_target_up = false;
    const bool all_respond = std::ranges::all_of(
        roles, [](role member) { return member < role::busy; });
    const auto round = 2 * world.check.duration_max + 2s;
    const auto latest = world.now + confirmation::postponed_for_max + 2 * round;
    for (auto result = world.probe(); result != ruling::stands;
         result = world.probe()) {
      REQUIRE(result == ruling::postponed);
      REQUIRE_FALSE(all_respond);
      world.now += 1s;
      REQUIRE(world.now < latest);
    }
    // Otherwise a threshold of several failures might never be reached.
    CHECK(world.probe() == ruling::stands);
  }
}

TEST_CASE("a threshold of several failures is reached one timeout later") {
  for (std::uint64_t seed = 0; seed < seeds; ++seed) {
    CAPTURE(seed);
    auto world = seeded(seed);
    world.set_others(std::vector(1 + world.below(6), role::sighted));
    world.is_target_up = false;
    const auto start = world.now;
    for (int failures = 0; failures < 3; ++failures) {
      REQUIRE(world.probe() == ruling::stands);
      CHECK(world.core.confirmed_by(world.check.key).size()
            == std::min<std::size_t>(2, world.others.size()));
    }
    CHECK(world.questions <= 3 * 2);
    CHECK(world.now - start <= 4 * world.check.duration_max + 3 * latency_max);
  }
}

TEST_CASE_FIXTURE(simulation, "passing probes involve no other member") {
  set_others({role::sighted, role::sighted});
  CHECK(probe() == ruling::stands);
  CHECK(questions == 0);
}

TEST_CASE_FIXTURE(simulation, "members that are not up delay no failure") {
  is_target_up = false;
  SUBCASE("because others are asked") {
    set_others({role::frozen, role::frozen, role::sighted, role::sighted}, 2);
    CHECK(probe() == ruling::stands);
    CHECK(core.confirmed_by(check.key).size() == 2);
  }
  SUBCASE("if there are no others") {
    set_others({role::frozen, role::frozen}, 2);
    CHECK(probe() == ruling::stands);
  }
}

TEST_CASE("busy witnesses are replaced") {
  for (std::uint64_t seed = 0; seed < 20; ++seed) {
    auto world = seeded(seed);
    world.set_others({role::busy, role::busy, role::sighted, role::sighted});
    world.is_target_up = false;
    CHECK(world.probe() == ruling::stands);
  }
}

TEST_CASE_FIXTURE(simulation, "two of three members are enough to confirm") {
  set_others({role::sighted, role::busy});
  is_target_up = false;
  CHECK(probe() == ruling::stands);
}

TEST_CASE_FIXTURE(simulation, "slow checks are postponed several times") {
  set_others({role::busy, role::busy});
  is_owner_blind = true;
  for (int count = 0; count < 3; ++count, now += 10min)
    CHECK(probe() == ruling::postponed);
  CHECK(probe() == ruling::stands);
}

TEST_CASE_FIXTURE(simulation, "a failing check is confirmed now and then") {
  set_others({role::sighted, role::sighted});
  is_target_up = false;
  check.is_failing = true;
  for (int count = 0; count < 51; ++count)
    REQUIRE(probe() == ruling::stands);
  CHECK(questions == 2 * 11);

  is_target_up = is_owner_blind = true;
  SUBCASE("so that it recovers while its owner is blind") {
    for (int count = 0; count < 4; ++count)
      probe();
  }
  SUBCASE("always before a removal") {
    check.precedes_removal = true;
  }
  SUBCASE("after its status was reset") {
    check.is_failing = false;
  }
  SUBCASE("after its definition has changed") {
    check.definition = "v2";
  }
  SUBCASE("after it has passed") {
    is_owner_blind = false;
    probe();
    is_owner_blind = true;
  }
  CHECK(probe() == ruling::overruled);
  check.is_failing = true;
  check.precedes_removal = false;
  CHECK(probe() == ruling::overruled);
}

TEST_CASE_FIXTURE(simulation, "silence passes only if no witness objects") {
  success = opinion::passes_silently;
  is_owner_blind = true;
  set_others({role::sighted, role::sighted});
  CHECK(probe() == ruling::overruled);
  set_others({role::sighted, role::blind});
  CHECK(probe() == ruling::stands);
}

TEST_CASE_FIXTURE(simulation, "many failures are sent in few batches") {
  set_others({role::sighted, role::sighted, role::sighted, role::sighted});
  for (int number = 0; number < 2'000; ++number) {
    check.key = {std::to_string(number)};
    check.duration_max = number % 2 == 0 ? 1s : 10s;
    CHECK_FALSE(core.finish(core.begin(check, now), own_failure, now));
  }
  std::map<node_id, std::size_t> shares;
  const auto batches = core.take_batches();
  CHECK(batches.size() <= 24);
  for (const auto& batch : batches) {
    CHECK(batch.questions.size() <= confirmation::batch_max);
    shares[batch.witness] += batch.questions.size();
    for (const auto& question : batch.questions)
      CHECK((std::stoi(question.key[0]) % 2 == 0)
            == (batch.duration_max == 1s));
  }
  CHECK(shares.size() == 4);
  for (const auto& share : shares)
    CHECK(std::clamp<std::size_t>(share.second, 800, 1'200) == share.second);
}

TEST_CASE_FIXTURE(simulation, "a dispute is reported steadily until it ends") {
  set_others({role::sighted, role::sighted});
  is_owner_blind = is_owner_refused = true;
  probe();
  CHECK(disputed() == 0);
  probe();
  const auto first = core.poll_disputes(now);
  REQUIRE(first);
  CHECK(first->example_target == "app:80");
  for (int count = 0; count < 20; ++count, now += 1min) {
    probe();
    core.sweep([](const check_key&) { return true; }, now);
    CHECK(core.poll_disputes(now) == first);
  }
  SUBCASE("because the owner sees the target again") {
    is_owner_blind = false;
    disputed();
    probe();
  }
  SUBCASE("because the target fails") {
    is_target_up = false;
    disputed();
    probe();
  }
  SUBCASE("because the check is gone") {
    for (int count = 0; count < 2; ++count, now += 5s) {
      CHECK(disputed() == 1);
      core.sweep([](const check_key&) { return false; }, now);
    }
  }
  CHECK(disputed() == 1);
  now += disputes::hold;
  CHECK(disputed() == 0);
}

TEST_CASE_FIXTURE(simulation, "many targets are disputed at once") {
  set_others({role::sighted});
  is_owner_blind = true;
  for (const auto* name : {"a", "b", "c", "d", "e"}) {
    CHECK(disputed() == 0);
    check.key = {name};
    probe();
  }
  CHECK(disputed() == 5);
}

TEST_CASE_FIXTURE(simulation, "a few error responses are no dispute") {
  set_others({role::sighted});
  is_owner_blind = true;
  own_failure = observation::error_response;
  for (int count = 0; count < 10; ++count) {
    CHECK(disputed() == 0);
    CHECK(probe() == ruling::overruled);
  }
  CHECK(disputed() == 1);
}
