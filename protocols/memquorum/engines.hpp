#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/common/metric_list.hpp"
#include "protocols/memquorum/shards.hpp"

/// The cluster in MemQuorum's words: its members are engines, and the one that
/// leads partition 0 is the leader.
namespace muster::memquorum {

/// Where engines are registered.
inline constexpr key_view engines_service{public_namespace, default_group,
                                          "memquorum-cluster"};
/// In their metadata: the member's address, which tells whose instance it is.
inline constexpr std::string_view member_key = "member";

struct engine {
  node_id member;
  /// These two are the member's main address while it is not registered.
  std::string name;
  std::string address;
  std::string_view role;
  bool is_healthy = false;
  std::vector<std::uint32_t> shards; ///< of which it has a replica
};

/// All members, as this node sees them.
std::vector<engine> engines_of(const api::node& node);
/// Empty if there is none such.
std::string_view name_of(const std::vector<engine>& all, node_id member);

std::vector<std::uint32_t> shards_of(const api::node& node,
                                     const api::member& one);
std::string_view role_of(const api::node& node, node_id member);

/// Of a group that has a replica here; 0: none is known.
node_id leader_of(const api::node& node, partition_id group);
/// The same of any shard.
awaitable<node_id> find_leader(common::asker by, std::uint32_t shard);

/// Why this node cannot answer for all its shards now.
std::optional<std::string> trouble_of(const api::node& node);

/// The other voters of a group that are up.
std::vector<node_id> heirs_of(const api::node& node, partition_id group);

/// Makes the engine of that name the leader, or, if it is empty, any but this
/// one. -> who leads, once this node sees that
awaitable<result<node_id>> move_leadership(common::asker by, std::string to);

/// `memquorum_raft_*`, of the groups that have a replica here.
void add_raft_metrics(const api::node& node, common::metric_list& out);

} // namespace muster::memquorum
