#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "actors/api/message_code.hpp"
#include "actors/api/node.hpp"
#include "actors/api/readiness.hpp"
#include "actors/api/row_watches.hpp"
#include "actors/core/raft/ports.hpp"
#include "actors/core/raft/store_health.hpp"
#include "actors/runtime/naming/instance_journal.hpp"
#include "actors/runtime/node/context.hpp"
#include "actors/runtime/node/housekeeper.hpp"
#include "actors/runtime/node/supervisor.hpp"

namespace muster::api {
class job_host;
} // namespace muster::api

/// One Muster server: implements `api::node` and owns the actor system.
namespace muster::runtime {

/// Fixed while the node runs.
struct node_options {
  api::node_facts facts;
  node_id self{1};
  /// Unset on a standalone node.
  std::optional<cluster_options> cluster;
  naming_settings naming;
  housekeeper_settings housekeeping;
  journal_settings journal;
  /// Whether a front end runs the health checks of the catalog.
  bool runs_catalog_checks = false;
  /// Bytes of config snapshots kept in memory.
  std::size_t config_cache_bytes = 128U << 20;
  /// Threads that apply and read tables.
  std::size_t state_workers = 2;
  /// Threads of CAF's scheduler; 0 = one per two cores.
  std::size_t scheduler_threads = 0;
  /// The limit on client streams.
  std::size_t connections_max = 50'000;
  /// Changes the level of the process' log; without it that is a
  /// `failed_precondition`.
  std::function<result<void>(std::string_view)> set_log_level;
  /// Whether the stores take writes; null: they always do. Outlives the node.
  raft::store_health* stores = nullptr;
  /// Called, by any thread, when the stores stopped and only a new start of the
  /// process can bring them back.
  std::function<void(const error&)> stores_lost;
  /// Called once, by any thread, when the node meets a command or a snapshot
  /// that needs a newer version. The owner must then stop the node.
  std::function<void(const error&)> needs_upgrade;
};

/// What a new cluster imports before it opens.
enum class import_source : std::uint8_t {
  database = 1,
  seed = 2,
  administrator = 4,
};

/// Life: construct, `start`, serve, `drain`, `stop`, destruct; in that order,
/// on one thread. The stores must outlive it. `api::node`'s members may be
/// called by any thread between `start` and the destructor.
class node final : public api::node, public api::readiness {
public:
  node(node_options options, raft::log_store& logs, raft::state_store& tables,
       const clock& time);
  ~node() override;
  node(const node&) = delete;

  /// Spawns the supervisor; returns at once. `state()` tells when it serves.
  /// `unavailable` if the cluster port cannot be had.
  result<void> start();

  /// Blocks until the node serves; false if it did not within `at_most`, or
  /// if it needs an upgrade.
  bool wait_serving(milliseconds at_most) const;

  /// While true, clients are told that the node is starting; `wait_serving` and
  /// the node's own work go on. Any thread.
  void keep_closed(bool closed, import_source by = import_source::database);
  bool is_kept_closed(import_source by) const;

  /// Whether the node is standalone, or was a member when its cluster was
  /// founded. Known once it serves. Any thread.
  bool is_founder() const;

  /// Delays writes to the partitions that this node leads for up to `at_most`;
  /// 0 releases them. Any thread.
  void hold_writes(milliseconds at_most);

  /// Asks the cluster to remove this member, and blocks until it has. The node
  /// keeps working meanwhile, so that it can hand over its data.
  result<void> leave(milliseconds at_most);

  /// From now on `state()` is draining; requests in progress go on. A client
  /// whose stream ends now is kept, for other nodes or the next process.
  void drain();

  /// Sends pending responses, stops all actors and makes the tables durable.
  /// Blocks; idempotent.
  void stop();

  caf::actor_system& system() override;
  const clock& time() const override;
  const api::node_facts& facts() const override;
  api::node_state state() const override;
  bool steps_aside() const override;
  fitness::cluster_view_ptr fitness() const override;
  api::member_list_ptr members() const override;
  const api::config_index& configs() const override;
  const api::service_directory& services() const override;
  api::replica_actor replica(partition_id partition) const override;
  api::state_actor tables(partition_id partition) const override;
  api::placement_actor placement() const override;
  access::directory_ptr accounts() const override;
  api::account_snapshot_ptr account_snapshot() const override;
  api::account_cache_actor account_cache() const override;
  api::catalog_ptr catalog() const override;
  api::merged_catalog_ptr merged_catalog() const override;
  bool catalog_lacks(api::catalog_input input) const override;
  api::merged_catalog_ptr catalog_of(std::string_view space) const override;
  log_index applied_by(node_id member) const override;
  api::group_facts group(partition_id partition) const override;
  api::catalog_manager_actor catalog_manager() const override;
  result<void> set_log_level(std::string_view name) override;
  /// The other members learn of them with the next hello. Any thread.
  void set_wishes(const cluster::placement_wishes& wishes);
  api::namespaces_actor namespaces() const override;
  result<api::connection_actor>
  connect(api::client_info info, std::shared_ptr<api::push_sink> sink) override;

  /// For front ends that wait for rows to change. Any thread.
  api::row_watches& watches();

  api::balancer_actor balancer() const override;
  /// The clients with streams to this node; null while it takes none.
  std::shared_ptr<api::client_streams> clients() const;
  /// Sets what `clients` returns. May be null.
  void serve_clients(std::shared_ptr<api::client_streams> streams);
  /// Sets the handler for requests of other members' front ends. May be null.
  void serve_questions(std::shared_ptr<const api::question_handler> handler);

  /// Runs background jobs until the node stops.
  api::job_host& job_host() const;

  const node_figures& figures() const;
  /// Whether data may be deleted by its age: a majority of the members has
  /// agreed on the time, or there is nobody to ask.
  bool is_time_confirmed() const;

  /// Whether some partition has too few voters until this node votes in it. The
  /// node serves requests meanwhile, but is not ready. Any thread.
  bool awaits_votes() const;
  /// The conditions of the members that need an operator. Any thread.
  std::vector<cluster::member_warning> warnings() const;

  std::string not_ready_reason() const override;
  std::string exclusion_reason() const override;
  milliseconds leaderless_for(partition_id partition) const override;

  /// The actors by name, for tests that kill them.
  std::vector<std::pair<std::string, caf::actor>> actors() const;

private:
  struct impl;
  std::unique_ptr<impl> impl_;
};

} // namespace muster::runtime
