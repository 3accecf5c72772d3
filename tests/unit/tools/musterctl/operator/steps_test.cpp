// The operator's steps against a model of a cluster, with Muster's real
// placement, random faults and random changes of the spec.
#include <doctest/doctest.h>

#include <algorithm>
#include <cstdint>
#include <set>
#include <vector>

#include "actors/core/base/hash.hpp"
#include "actors/core/cluster/rebalance.hpp"
#include "tools/musterctl/operator/plan/steps.hpp"

using namespace muster;
using namespace muster::k8s_operator;

namespace {

node_id id_of(int ordinal) {
  return node_id{static_cast<std::uint64_t>(ordinal) + 1};
}

int ordinal_of(node_id id) {
  return static_cast<int>(id.value) - 1;
}

class cluster_model {
public:
  cluster_model(std::uint64_t seed, int size, bool has_five_replicas)
      : random_(seed << 32U) {
    state.has_five_replicas = has_five_replicas;
    state.name = "db";
    state.size = state.replicas = size;
    state.is_formed = true;
    state.partitions = 4;
    for (int i = 0; i < size; ++i)
      state.at(i) = {pod_state{true, true, false, false, has_five_replicas},
                     volume_state::present, true, member_state{}};
    for (std::uint64_t number = 0; number < 4; ++number)
      groups_.push_back({partition_id{number}, id_of(0), {{id_of(0)}, {}, {}}});
    for (int round = 0; round < 30; ++round)
      place();
  }

  int below(int limit) {
    return static_cast<int>(mix(++random_) % static_cast<std::uint64_t>(limit));
  }

  void disturb() {
    auto& one = state.at(below(state.replicas));
    switch (below(60)) {
    case 0:
      state.size = 1 + below(6);
      break;
    case 1:
      state.has_five_replicas = below(2) == 0;
      for (auto& each : state.slots)
        if (each.pod)
          each.pod->is_outdated = true;
      break;
    case 2:
    case 3:
      if (one.pod)
        one.pod->is_running = one.pod->is_ready = false;
      break;
    case 4:
      // The pod keeps its volume until it stops.
      if (one.pod && one.pod->is_ready && !one.pod->is_stopping
          && !is_losing_a_volume())
        one.volume =
            below(2) == 0 ? volume_state::deleting : volume_state::lost;
      break;
    default:
      break;
    }
  }

  /// Kubernetes and Muster make progress, at random speeds.
  void advance() {
    for (int i = 0; i < 8; ++i)
      if (below(2) == 0)
        advance_pod(i);
    if (below(2) == 0)
      place();
    elect();
  }

  /// Returns true if the operator has nothing left to do.
  bool reconcile(bool is_killed_after_status) {
    const auto next = decide(observe());
    state.current = next.current;
    if (!is_killed_after_status)
      act(next);
    return next.what == action::done;
  }

  cluster_state state;
  std::set<action> actions;

private:
  bool is_losing_a_volume() const {
    return !is_empty_.empty()
           || std::ranges::any_of(state.slots, [](const slot& one) {
                return one.volume == volume_state::deleting
                       || one.volume == volume_state::lost;
              });
  }

  bool is_alive(int ordinal) const {
    const auto& one = state.at(ordinal);
    return one.member && !is_empty_.contains(ordinal) && one.pod
           && one.pod->is_running && !one.pod->is_stopping;
  }

  bool has_majority(const std::vector<node_id>& voters) const {
    const auto alive = std::ranges::count_if(
        voters, [this](node_id id) { return is_alive(ordinal_of(id)); });
    return 2 * alive > std::ssize(voters);
  }

  std::int64_t majorities() const {
    return std::ranges::count_if(groups_, [this](const auto& group) {
      return has_majority(group.members.voters);
    });
  }

  std::int64_t votes_of(int ordinal) const {
    std::int64_t out = 0;
    for (const auto& group : groups_)
      out += std::ranges::count(group.members.voters, id_of(ordinal));
    return out;
  }

  /// The greatest value of all members applies.
  std::size_t data_voters() const {
    const bool is_five = std::ranges::any_of(state.slots, [](const slot& one) {
      return one.member && one.pod && one.pod->has_five_replicas;
    });
    return is_five ? 5 : 3;
  }

  void elect() {
    for (auto& group : groups_) {
      const auto& voters = group.members.voters;
      if (!has_majority(voters))
        group.leader = {};
      else if (std::ranges::count(voters, group.leader) == 0
               || !is_alive(ordinal_of(group.leader)))
        group.leader = *std::ranges::find_if(
            voters, [this](node_id id) { return is_alive(ordinal_of(id)); });
    }
  }

  void place() {
    using wish = cluster::placed_node::wish;
    elect();
    if (groups_.front().leader.value == 0)
      return;
    std::vector<cluster::placed_node> nodes;
    std::set<node_id> alive;
    for (int i = 0; i < size_max; ++i) {
      const auto& member = state.at(i).member;
      if (!member)
        continue;
      auto& node = nodes.emplace_back();
      node.id = id_of(i);
      node.wants = member->goal == member_goal::active     ? wish::stay
                   : member->goal == member_goal::draining ? wish::drain
                                                           : wish::leave;
      node.alive = is_alive(i);
      for (const auto& group : groups_)
        node.bound.insert(group.group);
      if (node.alive)
        alive.insert(node.id);
    }
    for (auto& group : groups_) {
      group.settled = true;
      group.caught_up = alive;
    }
    const auto steps = cluster::rebalance(
        nodes, groups_, {.data_voters = data_voters(), .changes_max = 2});
    for (const auto& change : steps.changes)
      groups_.at(change.group.value).members = change.to;
    for (const auto& move : steps.moves)
      groups_.at(move.group.value).leader = move.to;
    for (const auto id : steps.gone) {
      state.at(ordinal_of(id)).member.reset();
      if (is_empty_.erase(ordinal_of(id)) == 0)
        stays_out_.insert(ordinal_of(id));
    }
  }

  void advance_pod(int ordinal) {
    auto& one = state.at(ordinal);
    if (one.pod && one.pod->is_stopping) {
      one.pod.reset();
    } else if (!one.pod && one.volume == volume_state::deleting) {
      one.volume = volume_state::absent;
      one.has_data = false;
      if (one.member)
        is_empty_.insert(ordinal);
    } else if (!one.pod && ordinal < state.replicas) {
      one.pod = pod_state{.has_five_replicas = state.has_five_replicas};
      if (one.volume == volume_state::absent)
        one.volume = volume_state::present;
    } else if (one.pod && !one.pod->is_running) {
      one.pod->is_running = true;
      stays_out_.erase(ordinal);
    } else if (one.pod && groups_.front().leader.value != 0) {
      if (is_empty_.contains(ordinal))
        one.member->goal = member_goal::leaving;
      else if (!one.member && !stays_out_.contains(ordinal))
        one.member = member_state{};
      one.pod->is_ready =
          is_alive(ordinal) && one.member->goal != member_goal::leaving;
    }
  }

  cluster_state observe() const {
    auto out = state;
    out.has_quorum = std::ranges::none_of(
        groups_, [](const auto& group) { return group.leader.value == 0; });
    for (int i = 0; i < size_max; ++i) {
      auto& member = out.at(i).member;
      if (member && !out.has_quorum)
        member.reset();
      if (!member)
        continue;
      member->is_up = is_alive(i);
      member->is_down = !is_alive(i);
      member->votes = votes_of(i);
      member->is_drained =
          member->goal != member_goal::active && member->votes == 0;
    }
    return out;
  }

  void stop(int ordinal) {
    // Leaders are voters, so this also shows that they were moved first.
    REQUIRE((!is_alive(ordinal) || votes_of(ordinal) == 0));
    if (auto& pod = state.at(ordinal).pod)
      pod->is_stopping = true;
  }

  void take_out(int ordinal, member_goal goal) {
    int others = 0;
    for (int i = 0; i < size_max; ++i)
      if (const auto& member = state.at(i).member; member && i != ordinal) {
        REQUIRE((member->goal == member_goal::active && is_alive(i)));
        ++others;
      }
    auto& one = state.at(ordinal);
    const bool is_healthy = is_alive(ordinal) && one.pod->is_ready;
    // No partition gets fewer replicas than the spec gives it.
    REQUIRE(others >= (is_healthy ? std::min(state.size,
                                             state.has_five_replicas ? 5 : 3)
                                  : 1));
    one.member->goal = goal;
  }

  void act(const decision& next) {
    const auto before = majorities();
    actions.insert(next.what);
    switch (next.what) {
    case action::scale:
      for (int i = next.number; i < state.replicas; ++i) {
        REQUIRE(!state.at(i).member);
        stop(i);
      }
      state.replicas = next.number;
      break;
    case action::mark_volume:
    case action::unmark_volume:
      state.at(next.number).has_data = next.what == action::mark_volume;
      break;
    case action::drain:
      take_out(next.number, member_goal::draining);
      break;
    case action::remove:
      take_out(next.number, member_goal::leaving);
      break;
    case action::activate:
      state.at(next.number).member->goal = member_goal::active;
      break;
    case action::delete_pod:
      stop(next.number);
      break;
    case action::delete_volume:
      REQUIRE((state.at(next.number).volume == volume_state::lost
               || !state.at(next.number).member));
      state.at(next.number).volume = volume_state::deleting;
      break;
    default:
      break;
    }
    REQUIRE(majorities() == before);
  }

  std::uint64_t random_;
  std::vector<cluster::placed_group> groups_;
  /// Members whose pod has a new volume, and nodes that were removed.
  std::set<int> is_empty_, stays_out_;
};

cluster_state healthy_cluster(int size) {
  cluster_state out{"db", size, size, true, true, 1};
  for (int i = 0; i < size; ++i)
    out.at(i) = {pod_state{true, true}, volume_state::present, true,
                 member_state{.address = {}, .is_up = true, .votes = 1}};
  return out;
}

} // namespace

TEST_CASE("no step loses a majority, and the cluster reaches its spec") {
  std::set<action> actions;
  for (std::uint64_t seed = 1; seed <= 300; ++seed) {
    CAPTURE(seed);
    cluster_model world(seed, 1 + static_cast<int>(seed % 5), seed % 2 == 0);
    for (int round = 0; round < 300; ++round) {
      world.disturb();
      world.advance();
      world.reconcile(world.below(5) == 0);
    }
    bool is_done = false;
    for (int round = 0; round < 2000 && !is_done; ++round) {
      world.advance();
      is_done = world.reconcile(false);
    }
    REQUIRE(is_done);
    REQUIRE(world.state.replicas == world.state.size);
    for (int i = 0; i < size_max; ++i) {
      const auto& one = world.state.at(i);
      const bool is_wanted = i < world.state.size;
      REQUIRE(one.member.has_value() == is_wanted);
      REQUIRE((!is_wanted
               || (!one.pod->is_outdated && one.has_data
                   && one.volume == volume_state::present)));
    }
    actions.merge(world.actions);
  }
  CHECK(actions.size() == static_cast<std::size_t>(action::delete_volume) + 1);
}

TEST_CASE("a crashed pod does not get a spec that fails on another pod") {
  auto state = healthy_cluster(3);
  for (int i = 0; i < 3; ++i)
    state.at(i).pod->is_outdated = true;
  state.at(1).pod->is_running = state.at(1).pod->is_ready = false;
  CHECK(decide(state).what == action::delete_pod);
  state.replicas = 4;
  state.at(3) = {pod_state{}, volume_state::present, false, {}};
  CHECK(decide(state).what == action::wait);
}

TEST_CASE("a lost volume is given up only while there is a majority") {
  auto state = healthy_cluster(3);
  state.at(1).pod = pod_state{};
  state.at(1).volume = volume_state::lost;
  CHECK(decide(state).what == action::delete_volume);
  state.has_quorum = false;
  CHECK(decide(state).what == action::wait);
}

TEST_CASE("a member that someone else has drained stays drained") {
  auto state = healthy_cluster(5);
  state.at(4).pod->is_outdated = true;
  state.at(4).member->goal = member_goal::draining;
  state.at(4).member->is_drained = true;
  CHECK(decide(state).what == action::wait);
  CHECK(unexpected_problem(state) == "member db-4 is drained or leaving");
}

TEST_CASE("the next step waits until the partitions have all their voters") {
  auto state = healthy_cluster(5);
  state.at(4).pod->is_outdated = true;
  CHECK(decide(state).what == action::drain);
  state.at(0).member->votes = 0;
  CHECK(decide(state).what == action::wait);
}

TEST_CASE("a step waits for five voters once a member has that setting") {
  auto state = healthy_cluster(6);
  state.has_five_replicas = true;
  state.partitions = 2;
  state.at(0).member->votes = state.at(1).member->votes = 2;
  state.at(4).pod->is_outdated = true;
  CHECK(decide(state).what == action::drain);
  state.at(5).pod->has_five_replicas = true;
  CHECK(decide(state).what == action::wait);
  state.at(2).member->votes = state.at(3).member->votes = 2;
  CHECK(decide(state).what == action::drain);
}

TEST_CASE("a survivor that serves reads does not hold up a corrected spec") {
  auto state = healthy_cluster(3);
  state.has_quorum = false;
  CHECK(!state.has_lost_quorum());
  state.current = step{step::kind::restart, 0};
  state.at(1).pod = state.at(2).pod = pod_state{.is_outdated = true};
  CHECK(state.has_lost_quorum());
  const auto next = decide(state);
  CHECK(next.what == action::delete_pod);
  CHECK(next.number == 2);
}

TEST_CASE("members get their pods back if the StatefulSet was scaled down") {
  auto state = healthy_cluster(3);
  state.replicas = 1;
  state.has_quorum = false;
  state.at(1) = state.at(2) = {{}, volume_state::present, true, {}};
  const auto next = decide(state);
  CHECK(next.what == action::scale);
  CHECK(next.number == 3);
}
