#include "actors/runtime/cluster/placement_survey.hpp"

#include <algorithm>

#include "actors/core/raft/members.hpp"

namespace muster::runtime {

cluster::placement_rules
rules_with_wishes(cluster::placement_rules rules,
                  const cluster::member_list& members) {
  rules.gathers_leaders = members.own().wishes.gathers_leaders;
  for (const auto& each : members.all)
    rules.data_voters =
        std::max<std::size_t>(rules.data_voters, each.wishes.replicas);
  return rules;
}

bool has_backlog(node_id node, const std::vector<cluster::placed_group>& groups,
                 const cluster::member_list& members) {
  const auto* member = members.find(node);
  return member != nullptr
         && std::ranges::any_of(groups, [&](const cluster::placed_group& each) {
              const auto number = each.group.value;
              return number != 0 && raft::is_voter(each.members, node)
                     && !std::ranges::binary_search(member->shows, number);
            });
}

bool steps_aside(node_id node, const fitness::cluster_view_ptr& fitness) {
  if (!fitness)
    return false;
  const auto* peer = fitness->find(node);
  return peer == nullptr ? fitness->own.steps_aside
                         : peer->reported && peer->reported->steps_aside;
}

std::map<node_id, std::vector<partition_id>>
votes_awaited_by(const std::vector<cluster::placed_node>& nodes,
                 const reported& now, const cluster::placement_rules& rules,
                 const cluster::member_list& members) {
  // A node must not wait for a vote that the leader will never give it. The
  // leader may have other rules if it runs another version, or knows the zone
  // of a member that this node cannot reach. All versions give three votes.
  const auto own_set = members.own().command_set;
  const bool has_same_view =
      std::ranges::all_of(members.all, [own_set](const cluster::member& each) {
        return each.boot != 0 && each.command_set == own_set
               && each.state != cluster::member_state::down;
      });
  auto certain = rules_with_wishes(rules, members);
  if (!has_same_view) {
    constexpr std::size_t fewest = 3;
    certain.meta_voters = std::min(certain.meta_voters, fewest);
    certain.data_voters = std::min(certain.data_voters, fewest);
  }
  return cluster::awaited_votes(nodes, now.groups, certain);
}

std::vector<partition_id> leaderless_groups_of(node_id node,
                                               const reported& now) {
  std::vector<partition_id> out;
  for (const auto& each : now.groups) {
    const auto voters = now.voters.find(each.group);
    if (each.leader.value == 0
        && (voters == now.voters.end() || voters->second.contains(node)))
      out.push_back(each.group);
  }
  return out;
}

} // namespace muster::runtime
