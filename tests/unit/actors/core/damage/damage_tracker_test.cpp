#include "actors/core/cluster/damage_tracker.hpp"

#include <doctest/doctest.h>

namespace muster::cluster {
namespace {

const partition_id third{3};
constexpr steady_time start{};

damage_state finding(bool has_peers) {
  damage_state state;
  state.found = 1;
  state.cause = "checksum mismatch in 000012.sst";
  state.has_peers = has_peers;
  return state;
}

} // namespace

TEST_CASE("a gap between tables and log is fatal only without a floor") {
  const auto at = [](std::uint64_t index) {
    return raft::log_position{term_id{2}, log_index{index}};
  };
  raft::stored_group log;
  log.snapshot.last = at(10);
  log.last = log_index{20};
  log.floor = at(30);
  for (const std::uint64_t applied : {0U, 9U, 10U, 20U, 21U, 30U, 31U}) {
    CAPTURE(applied);
    const auto gap = find_gap(third, at(applied), log);
    CHECK(gap.why.has_value() == (applied < 10 || applied > 20));
    CHECK(gap.is_fatal == (applied > 30));
  }
}

TEST_CASE("sound stores cause no warning and no polling") {
  const auto next = damage_tracker{}.update({}, {}, start);
  CHECK(next.warning.empty());
  CHECK(!next.is_new);
  CHECK(!next.is_repaired);
  CHECK(!next.next_poll);
}

TEST_CASE("a repair ends with its rebuild, and the warning some time later") {
  damage_tracker tracker;
  auto stores = finding(true);
  stores.unreadable = {third};
  auto next = tracker.update(stores, {}, start);
  CHECK(next.is_new);
  CHECK(next.rebuild == partition_set{third});
  CHECK(next.warning.contains("000012.sst"));
  CHECK(next.warning.contains("restoring partition 3"));

  // The supervisor ignores the order until it has loaded the replica.
  next = tracker.update(stores, {}, start);
  CHECK(!next.is_new);
  CHECK(next.rebuild == partition_set{third});

  stores.unreadable.clear();
  next = tracker.update(stores, {{third}, {}}, start);
  CHECK(next.rebuild.empty());
  CHECK(!next.is_repaired);

  next = tracker.update(stores, {}, start);
  CHECK(next.is_repaired);
  CHECK(next.warning.contains("has been repaired"));
  REQUIRE(next.next_poll == damage_tracker::warn_after_repair);

  next = tracker.update(stores, {}, start + *next.next_poll);
  CHECK(!next.is_repaired);
  CHECK(next.warning.empty());
  CHECK(!next.next_poll);
}

TEST_CASE("a repair is not complete while anything is left to do") {
  auto stores = finding(true);
  SUBCASE("a log lacks entries") {
    stores.incomplete = {third};
  }
  SUBCASE("a damaged file is in use") {
    stores.has_damaged_files = true;
  }
  const auto next = damage_tracker{}.update(stores, {}, start);
  CHECK(!next.is_repaired);
  CHECK(next.rebuild.empty());
  CHECK(next.next_poll == damage_tracker::poll_interval);
}

TEST_CASE("the only copy of a partition is not rebuilt") {
  for (const bool has_peers : {false, true}) {
    auto stores = finding(has_peers);
    stores.unreadable = {third};
    const partition_set sole_voter =
        has_peers ? partition_set{third} : partition_set{};
    const auto next = damage_tracker{}.update(stores, {{}, sole_voter}, start);
    CHECK(next.rebuild.empty());
    CHECK(!next.fatal);
    CHECK(!next.is_repaired);
    CHECK(next.warning.contains("keeps the only copy of partition 3"));
  }
}

TEST_CASE("a halted partition is rebuilt, or ends a node without peers") {
  for (const bool has_peers : {false, true}) {
    auto stores = finding(has_peers);
    stores.halted = {third};
    const auto next = damage_tracker{}.update(stores, {}, start);
    CHECK(next.fatal.has_value() == !has_peers);
    CHECK(next.rebuild.contains(third) == has_peers);
    CHECK(damage_tracker{}.update(stores, {{}, {third}}, start).fatal);
  }
}

} // namespace muster::cluster
