#pragma once

#include <array>
#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "actors/api/accounts.hpp"
#include "actors/api/actors.hpp"
#include "actors/api/catalog.hpp"
#include "actors/api/config_index.hpp"
#include "actors/api/members.hpp"
#include "actors/api/message_code.hpp"
#include "actors/api/service_directory.hpp"
#include "actors/core/base/atomic_ptr.hpp"
#include "actors/core/base/clock.hpp"
#include "actors/core/cluster/member_warnings.hpp"
#include "actors/core/raft/types.hpp"
#include "actors/runtime/catalog/input_progress.hpp"
#include "actors/runtime/naming/settings.hpp"
#include "actors/runtime/node/event_directory.hpp"
#include "actors/runtime/node/serving_clock.hpp"

namespace muster::pb {
class DirectoryAge;
class KnownDirectories;
} // namespace muster::pb

/// The dependencies, timeouts and limits that the actors of a node share.
namespace muster::runtime {

struct distro_share;
class row_hub;
class shown_services;

/// Each node has one context, which is created before the first actor and
/// outlives the actor system. Any thread may call its functions. They return a
/// null handle while the requested actor is restarting.
struct node_context {
  const clock& time;
  naming_settings naming;
  api::config_index& configs;
  api::service_directory& services;

  std::function<api::replica_actor(partition_id)> replica;
  std::function<api::state_actor(partition_id)> tables;
  std::function<api::namespaces_actor()> namespaces;
  /// Optional. Called on any thread whenever the namespaces actor has loaded
  /// the stored services. From then on, `services` is complete.
  std::function<void()> naming_ready{};
  /// Optional. Called on any thread whenever `account_snapshot` is replaced.
  std::function<void()> accounts_ready{};
  /// The users and their permissions, or null until they are loaded. Written by
  /// the account actor.
  atomic_ptr<api::account_snapshot_ptr> account_snapshot{};
  /// The hosts, sessions and keys, or null until they are loaded. Written by
  /// the catalog actor, as are the next two snapshots.
  atomic_ptr<api::catalog_ptr> catalog{};
  /// See `api::node::merged_catalog`. It is set just after `catalog`.
  atomic_ptr<api::merged_catalog_ptr> merged_catalog{};
  /// See `api::node::catalog_of`. Contains the namespaces that have instances.
  using catalog_map =
      std::map<std::string, api::merged_catalog_ptr, std::less<>>;
  atomic_ptr<std::shared_ptr<const catalog_map>> space_catalogs{};
  /// See `api::node::catalog_lacks`.
  mutable std::array<input_progress, 2> catalog_inputs{};
  input_progress& catalog_progress(api::catalog_input input) const {
    return catalog_inputs[std::to_underlying(input)];
  }
  /// The catalog actor raises it before it reads the views of services.
  std::atomic<std::uint64_t> catalog_merge_round{1};
  /// The catalog has everything that was committed at this time. It is 0 until
  /// that is known, and on a standalone node.
  std::atomic<steady_time> catalog_current_at{};
  /// The same for the tables of partition 0. Null on a standalone node.
  std::function<steady_time()> tables_current_at{};
  /// Optional. Called whenever the catalog snapshots are replaced.
  std::function<void()> catalog_ready{};
  /// Optional. Returns a null handle while the catalog actor is restarting.
  std::function<api::catalog_manager_actor()> catalog_manager{};
  /// The current cluster members; a standalone node is its own only member.
  /// Written by the membership actor.
  atomic_ptr<api::member_list_ptr> members{};
  /// See `api::node::applied_by`; may be null. Written by the membership actor.
  atomic_ptr<std::shared_ptr<const std::map<node_id, log_index>>> applied_by{};
  /// The members' data directories as far as this node knows them, or null
  /// until it knows any. Written by the membership actor.
  atomic_ptr<std::shared_ptr<const pb::MembershipRecord>> cluster{};

  /// The initial members of Raft groups whose logs specify none, or null until
  /// they are known. Written by the membership actor.
  atomic_ptr<std::shared_ptr<const raft::configuration>> first_members{};
  /// The ages of this node's data directory (core/cluster/directory_age.hpp)
  /// and of the other nodes'; null if unknown. Written by the membership actor.
  atomic_ptr<std::shared_ptr<const pb::DirectoryAge>> directory_age{};
  atomic_ptr<std::shared_ptr<const pb::KnownDirectories>> directories{};
  /// True if a cluster exists and this node is not a member of it. Written by
  /// the membership actor.
  std::atomic<bool> outsider{false};
  /// This process has learned that its cluster removed it. It stays true if the
  /// node is added again. Written by the membership actor.
  std::atomic<bool> was_removed{false};
  /// Why the node is not a member and how to fix that. Set before `outsider`.
  atomic_ptr<std::shared_ptr<const std::string>> outsider_reason{};
  /// The nodes that have agreed to found a cluster with this one, and what this
  /// node waits for in order to join one. Null if none. Written by the joiner.
  atomic_ptr<std::shared_ptr<const pb::MembershipRecord>> founders{};
  atomic_ptr<std::shared_ptr<const std::string>> join_reason{};
  /// This process makes no further attempt to join a cluster.
  std::atomic<bool> has_joined{false};
  /// No partition waits for this node's vote. The placement actor sets it, and
  /// the membership actor resets it when the node is not a member.
  std::atomic<bool> has_its_votes{false};
  /// May be null. Written by the membership actor.
  atomic_ptr<std::shared_ptr<const std::vector<cluster::member_warning>>>
      member_warnings{};
  /// Called, if set, once the cluster record is known and no write has to wait
  /// for a member to report its version.
  std::function<void()> members_ready{};

  /// The state that services share with other nodes; null if standalone.
  distro_share* distro = nullptr;
  /// Services notify this object when they publish a view. Null if no service
  /// state is kept across restarts.
  shown_services* shown = nullptr;
  /// Passes changed rows on to front ends; may be null in tests.
  row_hub* watches = nullptr;
  /// Set during shutdown, when a closed connection does not mean a lost client.
  std::atomic<bool> draining{false};
  /// Whether the same applies because the node is sick, and its errors make
  /// clients try other members. Null on a standalone node.
  std::function<bool()> drives_clients_away{};

  serving_clock serving{time};
  event_directory owners{};
};

/// The partition that holds services, persistent instances and namespaces.
inline constexpr partition_id meta_partition{0};

/// Notifies the owners of changed data: a config's group (and its namespace on
/// creation or deletion), a service's actor, or a table's subscribers. State
/// workers call it after the effects are visible and before the proposer gets
/// its response. It sends without a lock; an unwatched change costs one lookup.
void route_event(node_context& node, const model::event& event);

/// Notifies table subscribers that any row of the partition may have changed.
void notify_row_subscribers(node_context& node, partition_id partition);

} // namespace muster::runtime
