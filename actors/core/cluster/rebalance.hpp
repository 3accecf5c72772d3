#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "actors/core/base/ids.hpp"
#include "actors/core/raft/fsm.hpp"
#include "actors/core/raft/types.hpp"

/// Where the groups' members and leaders should be, and the next steps there:
/// partition 0 is on all nodes, voters or learners, another one on its voters
/// only. Pure.
namespace muster::cluster {

/// A member of the cluster, as whoever places the groups sees it.
struct placed_node {
  node_id id;
  enum class wish : std::uint8_t {
    stay,
    drain, ///< to have no votes
    leave, ///< to be in no group
  } wants = wish::stay;
  bool alive = true;
  /// Silent for so long that others take over its votes.
  bool lost = false;
  /// Groups of which it has a replica, as far as known.
  std::set<partition_id> holds{};
  /// Groups of which its disk knows what it voted for. Of any other one it may
  /// have been a member that lost its disk: first it is dismissed.
  std::set<partition_id> bound{};
  /// Groups that it leads as their only voter, though others lead them, too: it
  /// was started without them.
  std::set<partition_id> alone{};
  std::string zone{}; ///< see `zone_of`
  bool prefers_to_lead = false;
  /// It is still applying its logs. As a leader, it would delay writes.
  bool has_backlog = false;
};

/// A group, as its leader reports it (`as_placed`).
struct placed_group {
  partition_id group;
  node_id leader; ///< 0: none answered
  raft::configuration members;
  /// `members` is committed and no change is under way.
  bool settled = false;
  /// Who has all but the newest entries, with the leader. Not whom the leader
  /// does not hear, though others may: handed to that one, the group would have
  /// no leader for a while, again and again.
  std::set<node_id> caught_up{};
};

/// Precondition: `leader`, on the node `self`, leads.
placed_group as_placed(partition_id group, node_id self,
                       const raft::fsm& leader);

struct placement_rules {
  std::size_t meta_voters = 5; ///< of partition 0, at most
  std::size_t data_voters = 3; ///< of the other ones
  /// Groups that change at once, and leaders that move at once.
  std::size_t changes_max = 6;
  std::size_t transfers_max = 4;
  /// One node leads all groups, as long as all nodes vote in all of them. Its
  /// writes then share their messages and syncs.
  bool gathers_leaders = false;
};

struct member_change {
  partition_id group;
  node_id leader;
  raft::configuration from;
  raft::configuration to;
};
struct leader_move {
  partition_id group;
  node_id from;
  node_id to;
};

/// The leader is to dismiss a node that is no member
/// (raft::fsm::removal_permit).
struct dismissed_node {
  partition_id group;
  node_id leader;
  node_id node;
};

struct placement_steps {
  std::vector<member_change> changes;
  std::vector<leader_move> moves;
  /// Nodes that are no members and have a replica: to give it up. And such that
  /// are to get one and are not bound yet.
  std::vector<dismissed_node> dismissals;
  /// Leaving members that no group has any more.
  std::vector<node_id> gone;
};

/// The next steps. Done or lost, the same question is asked again a moment
/// later. Every step leaves a group with a majority of living voters, and gives
/// a vote only to who has caught up; a leader that is to lose its vote hands
/// over before. In the end each group's votes are spread over the zones, votes
/// are as even among living nodes that stay as that allows, and leaders as even
/// as votes allow. If some nodes prefer to lead, they lead where they vote.
/// If leaders are gathered, they follow that of partition 0.
/// A node with a backlog becomes a leader only as the last possible successor of
/// one that loses its vote. `groups` are all there are.
placement_steps rebalance(const std::vector<placed_node>& nodes,
                          const std::vector<placed_group>& groups,
                          const placement_rules& rules);

/// For each node, the groups that tolerate fewer failures than they should until
/// it votes in them. Votes that only move to even out the load are left out.
std::map<node_id, std::vector<partition_id>>
awaited_votes(const std::vector<placed_node>& nodes,
              const std::vector<placed_group>& groups,
              const placement_rules& rules);

} // namespace muster::cluster
