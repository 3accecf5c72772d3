#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "actors/api/accounts.hpp"
#include "actors/api/actors.hpp"
#include "actors/api/catalog.hpp"
#include "actors/api/config_index.hpp"
#include "actors/api/members.hpp"
#include "actors/api/service_directory.hpp"
#include "actors/core/base/clock.hpp"
#include "actors/core/raft/types.hpp"
#include "actors/runtime/naming/settings.hpp"
#include "actors/runtime/node/event_directory.hpp"
#include "actors/runtime/node/serving_clock.hpp"

namespace muster::pb {
class DirectoryAge;
class KnownDirectories;
} // namespace muster::pb

/// What the actors of a node share: collaborators, times and limits.
namespace muster::runtime {

struct distro_share;
class row_hub;
class shown_services;

/// One per node, made before the first actor, outlives the actor system. The
/// functions may be called by any thread and return a null handle while the
/// actor asked for is being restarted.
struct node_context {
  const clock& time;
  naming_settings naming;
  api::config_index& configs;
  api::service_directory& services;

  std::function<api::replica_actor(partition_id)> replica;
  std::function<api::state_actor(partition_id)> tables;
  std::function<api::namespaces_actor()> namespaces;
  /// Called, if set, by any thread each time the namespaces actor has opened
  /// what is stored: from then on a service that is not in `services` is none.
  std::function<void()> naming_ready{};
  /// The same each time `account_book` is a newer one.
  std::function<void()> accounts_ready{};
  /// Users and what they may do; null until that was read. Written by the
  /// account keeper.
  std::atomic<api::account_book_ptr> account_book{};
  /// Hosts, sessions and keys; null until they were read. Written by the
  /// catalog keeper.
  std::atomic<api::catalog_ptr> catalog{};
  /// As `api::node::merged_catalog`; null: it is the same. Written likewise.
  std::atomic<api::catalog_ptr> merged_catalog{};
  /// As `api::node::catalog_of`, for namespaces with instances. Likewise.
  using catalog_map = std::map<std::string, api::catalog_ptr, std::less<>>;
  std::atomic<std::shared_ptr<const catalog_map>> space_catalogs{};
  /// Called, if set, each time these are newer ones.
  std::function<void()> catalog_ready{};
  /// If set; the handle is null while the keeper is being restarted.
  std::function<api::catalog_keeper_actor()> catalog_keeper{};
  /// Who is in the cluster now; a node that stands alone is its only member.
  /// Written by the membership actor.
  std::atomic<api::member_list_ptr> members{};
  /// As `api::node::applied_by`; may be null. Written likewise.
  std::atomic<std::shared_ptr<const std::map<node_id, log_index>>> applied_by{};
  /// Which data directories the members have, as far as known here; null until
  /// anything is. Written by the membership actor.
  std::atomic<std::shared_ptr<const pb::MembershipRecord>> cluster{};

  /// With which members the groups begin, unless their logs say otherwise; null
  /// until that is known. Written by the membership actor.
  std::atomic<std::shared_ptr<const raft::configuration>> first_members{};
  /// Of this node's data directory (core/cluster/directory_age.hpp), and what
  /// is known of the others'; null: nothing. Written by the membership actor.
  std::atomic<std::shared_ptr<const pb::DirectoryAge>> directory_age{};
  std::atomic<std::shared_ptr<const pb::KnownDirectories>> directories{};
  /// There is a cluster, and this node is none of its members. Written by the
  /// membership actor.
  std::atomic<bool> outsider{false};
  /// This process has learned that its cluster removed it. It stays true if the
  /// node is added again. Written by the membership actor.
  std::atomic<bool> was_removed{false};
  /// Why it is an outsider, and what to do about it. Set before `outsider`.
  std::atomic<std::shared_ptr<const std::string>> outsider_reason{};
  /// The nodes that have agreed to found a cluster with this one, and what this
  /// node waits for in order to join one. Null if none. Written by the joiner.
  std::atomic<std::shared_ptr<const pb::MembershipRecord>> founders{};
  std::atomic<std::shared_ptr<const std::string>> join_reason{};
  /// This process makes no further attempt to join a cluster.
  std::atomic<bool> has_joined{false};
  /// Called, if set, once the cluster record is known and no write has to wait
  /// for a member to report its version.
  std::function<void()> members_ready{};

  /// What services share with other nodes; null on a node that stands alone.
  distro_share* distro = nullptr;
  /// Whom services tell that they published a view; null if nothing of them is
  /// kept for a restart.
  shown_services* shown = nullptr;
  /// Passes changed rows on to front ends; may be null in tests.
  row_hub* watches = nullptr;
  /// This node stops: that connections end does not tell that clients did.
  std::atomic<bool> draining{false};

  serving_clock serving{time};
  event_directory owners{};
};

/// The partition that holds services, persistent instances and namespaces.
inline constexpr partition_id meta_partition{0};

/// Tells the owners of what changed: a config's group and (came or went) its
/// namespace, a service's actor, who keeps rows of a table. Called by the state
/// workers' threads after the effects are visible and before the proposer is
/// answered. Takes no lock while sending; costs a look-up where nobody watches.
void route_event(node_context& node, const model::event& event);

/// Tells who keeps rows that nobody knows which ones of the partition changed.
void tell_keepers(node_context& node, partition_id partition);

} // namespace muster::runtime
