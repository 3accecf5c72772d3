#pragma once

#include <map>
#include <set>
#include <vector>

#include "actors/core/cluster/members.hpp"
#include "actors/core/cluster/rebalance.hpp"
#include "actors/core/fitness/view.hpp"

/// Evaluates the members' reports on their Raft groups, for the actor that
/// assigns partition replicas to nodes. No I/O.
namespace muster::runtime {

/// The reports of the nodes that responded.
struct reported {
  /// All groups, by number. The leader is 0 where none responded.
  std::vector<cluster::placed_group> groups;
  std::map<node_id, std::set<partition_id>> holds;
  std::map<node_id, std::set<partition_id>> bound;
  std::map<node_id, std::set<partition_id>> alone;
  /// The nodes that any replica of the group takes for voters.
  std::map<partition_id, std::set<node_id>> voters;
};

/// The greatest number of replicas that a member asks for applies, and this
/// node's wish about leaders.
cluster::placement_rules rules_with_wishes(cluster::placement_rules rules,
                                           const cluster::member_list& members);

/// Whether the member votes in a partition that it does not yet serve from its
/// own tables. Partitions share the workers, so one backlog delays all of them.
bool has_backlog(node_id node, const std::vector<cluster::placed_group>& groups,
                 const cluster::member_list& members);

/// Whether that member, which may be this node, leaves its work to fitter ones.
bool steps_aside(node_id node, const fitness::cluster_view_ptr& fitness);

/// `cluster::awaited_votes`, for a node that does not place the groups itself.
std::map<node_id, std::vector<partition_id>>
votes_awaited_by(const std::vector<cluster::placed_node>& nodes,
                 const reported& now, const cluster::placement_rules& rules,
                 const cluster::member_list& members);

/// The leaderless groups in which `node` votes, or whose voters are unknown.
std::vector<partition_id> leaderless_groups_of(node_id node,
                                               const reported& now);

} // namespace muster::runtime
