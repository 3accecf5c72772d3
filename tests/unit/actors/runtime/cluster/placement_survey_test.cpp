// Leadership avoids members that are still applying their logs.
#include <doctest/doctest.h>

#include <cstdint>
#include <set>
#include <vector>

#include "actors/runtime/cluster/placement_survey.hpp"

using namespace muster;

namespace {

/// Node 1 leads partitions 0 to 2. Three nodes vote in them and have all of
/// each log, and every node serves partitions 1 and 2.
struct surveyed_cluster {
  surveyed_cluster() {
    const std::vector voters{node_id{1}, node_id{2}, node_id{3}};
    for (std::uint64_t number = 0; number < 3; ++number) {
      auto& group = groups.emplace_back();
      group.group = partition_id{number};
      group.leader = node_id{1};
      group.members.voters = voters;
      group.settled = true;
      group.caught_up = {voters.begin(), voters.end()};
    }
    for (const auto id : voters) {
      nodes.push_back({.id = id});
      auto& member = members.all.emplace_back();
      member.id = id;
      member.shows = {1, 2};
    }
  }

  cluster::placement_steps steps() const {
    auto surveyed = nodes;
    for (auto& each : surveyed)
      each.has_backlog = runtime::has_backlog(each.id, groups, members);
    return cluster::rebalance(surveyed, groups, {});
  }

  std::set<node_id> new_leaders() const {
    std::set<node_id> out;
    for (const auto& move : steps().moves)
      out.insert(move.to);
    return out;
  }

  std::vector<cluster::placed_node> nodes;
  std::vector<cluster::placed_group> groups;
  cluster::member_list members;
};

} // namespace

TEST_CASE("placement: a voter leads only once it serves all its partitions") {
  surveyed_cluster world;
  CHECK(world.new_leaders() == std::set{node_id{2}, node_id{3}});
  world.members.all[2].shows = {1};
  CHECK(world.new_leaders() == std::set{node_id{2}});
  world.members.all[1].shows = {};
  CHECK(world.new_leaders().empty());
}

TEST_CASE(
    "placement: a draining leader prefers a successor without a backlog") {
  surveyed_cluster world;
  world.nodes[0].wants = cluster::placed_node::wish::drain;
  CHECK(world.new_leaders() == std::set{node_id{2}});
  world.members.all[1].shows = {};
  CHECK(world.new_leaders() == std::set{node_id{3}});

  SUBCASE("it still transfers the leadership if every voter has one") {
    world.members.all[2].shows = {};
    CHECK(world.steps().moves.size() == 3);
    CHECK(world.steps().changes.empty());
  }
}
