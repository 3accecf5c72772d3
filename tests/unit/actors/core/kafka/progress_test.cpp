#include <doctest/doctest.h>

#include <algorithm>
#include <random>

#include "actors/core/kafka/progress.hpp"
#include "actors/core/model/memquorum/domain.hpp"
#include "tests/harness/support/map_state.hpp"

using namespace muster;
using namespace muster::kafka;
using model::memory_domain;

namespace {

struct shards {
  std::vector<test::map_state> states{3};
  std::uint64_t applied = 0;

  errc apply(const shard_change& one) {
    REQUIRE(memory_domain::check(one.what));
    const auto outcome =
        memory_domain::apply(
            {0, partition_id{1}, log_index{1}, states[one.shard]}, one.what)
            .result;
    applied += outcome.id;
    return outcome.code;
  }

  void carry_out(progress& reader, const progress::plan& plan) {
    for (const auto& one : plan.changes)
      REQUIRE(apply(one) == errc::ok);
    reader.applied(plan);
  }

  progress take_over() const {
    pb::memory::Read what;
    what.set_positions_of("topic");
    std::vector<pb::memory::Found> found(states.size());
    for (std::size_t i = 0; i < states.size(); ++i)
      memory_domain::query(states[i], what, found[i]);
    return {"topic", 0, found};
  }
};

std::vector<record> records_of(std::int64_t count, std::int64_t users) {
  std::vector<record> all;
  all.reserve(static_cast<std::size_t>(count));
  for (std::int64_t n = 0; n < count; ++n)
    all.push_back(
        {0, n, n, std::to_string(n * n % users) + ":k",
         n % 5 == 4 ? std::nullopt : std::optional(std::to_string(n))});
  return all;
}

} // namespace

TEST_CASE(
    "readers that die and changes that come late apply each record once") {
  const auto log = records_of(200, 11);
  shards calm;
  auto only = calm.take_over();
  calm.carry_out(only, only.plan_for(log));
  for (unsigned seed = 0; seed < 50; ++seed) {
    CAPTURE(seed);
    std::mt19937 draw(seed);
    shards all;
    std::vector<shard_change> late;
    auto reader = all.take_over();
    while (reader.next() < std::ssize(log)) {
      const auto rest =
          std::span(log).subspan(static_cast<std::size_t>(reader.next()));
      const auto plan = draw() % 4 == 0
                            ? reader.plan_to_level()
                            : reader.plan_for(rest.first(std::min<std::size_t>(
                                rest.size(), 1 + draw() % 20)));
      late.insert(late.end(), plan.changes.begin(), plan.changes.end());
      if (draw() % 3 == 0)
        reader = all.take_over();
      else
        all.carry_out(reader, plan);
      for (int i = 0; i < 3 && !late.empty(); ++i)
        all.apply(late[draw() % late.size()]);
    }
    all.carry_out(reader, reader.plan_to_level());
    CHECK(all.applied == log.size());
    for (std::size_t i = 0; i < all.states.size(); ++i)
      CHECK(all.states[i].rows == calm.states[i].rows);
  }
}

TEST_CASE("leveling advances the offset of shards without records") {
  shards all;
  auto reader = all.take_over();
  all.carry_out(reader, reader.plan_for(records_of(10, 1)));
  CHECK(all.take_over().next() == 0);
  all.carry_out(reader, reader.plan_to_level());
  CHECK(all.take_over().next() == 10);
  CHECK(reader.plan_to_level().changes.empty());
}

TEST_CASE("a new epoch is read in full and fences readers of the old one") {
  const auto log = records_of(20, 3);
  shards all;
  auto former = all.take_over();
  all.carry_out(former, former.plan_for(std::span(log).first(10)));
  auto finder = all.take_over();
  finder.start_over();
  // It dies when one shard has heard.
  all.apply(finder.plan_to_level().changes.at(2));
  auto reader = all.take_over();
  REQUIRE(reader.next() == 0);
  all.carry_out(reader, reader.plan_for(std::span(log).first(4)));
  const auto stale = former.plan_for(std::span(log).subspan(10));
  for (const auto& one : stale.changes)
    CHECK(all.apply(one) == errc::aborted);
  CHECK(all.applied == 14);
}
