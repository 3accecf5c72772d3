#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/apis/memquorum/shards.hpp"
#include "protocols/base/metrics/metric_list.hpp"

/// Cluster membership as MemQuorum (a key-value and stream API) shows it: a
/// member is an "engine", and the leader is that of partition 0.
namespace muster::memquorum {

/// The service in which engines are registered.
inline constexpr key_view engines_service{public_namespace, default_group,
                                          "memquorum-cluster"};
/// The metadata key with the address of the member that an instance represents.
inline constexpr std::string_view member_key = "member";

struct engine {
  node_id member;
  /// While the member is not registered, these two are its main address.
  std::string name;
  std::string address;
  std::string_view role;
  bool is_healthy = false;
  std::vector<std::uint32_t> shards; ///< the shards of which it has a replica
};

/// Returns all members as this node sees them.
std::vector<engine> engines_of(const api::node& node);
/// Returns "" if the member is not in the list.
std::string_view name_of(const std::vector<engine>& all, node_id member);

std::vector<std::uint32_t> shards_of(const api::node& node,
                                     const api::member& member);
std::string_view role_of(const api::node& node, node_id member);

/// Returns the leader of a partition with a local replica, or 0 if unknown.
node_id leader_of(const api::node& node, partition_id group);
/// Does the same for any shard.
awaitable<node_id> find_leader(common::call_scope by, std::uint32_t shard);

/// Returns why this node cannot serve all its shards now, if it cannot.
std::optional<std::string> unavailability_reason(const api::node& node);

/// Returns the partition's other voters that are up.
std::vector<node_id> transfer_candidates_of(const api::node& node,
                                            partition_id group);

/// Transfers leadership to the named engine, or to any other if `to` is empty.
/// Returns the new leader once this node sees it.
awaitable<result<node_id>> move_leadership(common::call_scope by,
                                           std::string to);

/// Adds `memquorum_raft_*` for the partitions with a local replica.
void add_raft_metrics(const api::node& node, common::metric_list& out);

} // namespace muster::memquorum
