#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <vector>

#include <caf/actor.hpp>

#include "actors/api/accounts.hpp"
#include "actors/api/clients.hpp"
#include "actors/api/handle_cell.hpp"
#include "actors/api/message_code.hpp"
#include "actors/api/node.hpp"
#include "actors/core/base/atomic_ptr.hpp"
#include "actors/runtime/base/figures.hpp"
#include "actors/runtime/cluster/messages.hpp"
#include "actors/runtime/fitness/messages.hpp"
#include "actors/runtime/naming/distro.hpp"
#include "actors/runtime/node/messages.hpp"
#include "actors/runtime/partition/messages.hpp"

namespace muster::runtime {

/// How the peer sender reaches a member.
struct peer_route {
  bool is_connected = false;
  /// The member that relays the traffic, or 0.
  node_id via{};
  /// Its host refuses connections, so the process has most likely stopped.
  bool is_port_closed = false;
};

/// The handles of the node's current actors. The supervisor writes them, and
/// any thread can read them.
struct node_handles {
  explicit node_handles(std::size_t partitions, std::size_t worker_count)
      : workers(worker_count), replicas(partitions + 1),
        proxies(partitions + 1), bound(partitions + 1), views(partitions + 1),
        followed(partitions + 1), figures(partitions + 1, worker_count) {}

  /// These are null on a standalone node.
  api::handle_cell<membership_actor> membership;
  api::handle_cell<peer_sender_actor> peer_sender;
  api::handle_cell<fitness_actor> fitness_monitor;
  api::handle_cell<snapshot_sender_actor> snapshot_sender;
  api::handle_cell<snapshot_receiver_actor> snapshot_receiver;
  api::handle_cell<distro_actor> distro;
  api::handle_cell<comparer_actor> comparer;
  api::handle_cell<placement_actor> placement;
  api::handle_cell<caf::actor> joiner;
  api::handle_cell<log_writer_actor> writer;
  std::vector<api::handle_cell<state_worker_actor>> workers;
  /// This and the next five are indexed by partition, 0…P. Null means absent.
  std::vector<api::handle_cell<member_actor>> replicas;
  /// Null for partition 0 and on a standalone node.
  std::vector<api::handle_cell<partition_proxy_actor>> proxies;
  /// Whether the node's disk has its votes in the Raft group. If not, the node
  /// is not made a member. The supervisor writes this.
  std::vector<std::atomic<bool>> bound;
  /// Which replica's tables this node's readers use.
  std::vector<cluster::partition_view> views;
  /// Whether other nodes follow the changes applied here. The partition server
  /// writes this.
  std::vector<std::atomic<bool>> followed;
  api::handle_cell<partition_server_actor> partition_server;
  /// The supervisor of the actors above.
  api::handle_cell<caf::actor> supervisor;
  api::handle_cell<api::namespaces_actor> namespaces;
  api::handle_cell<api::balancer_actor> balancer;
  api::handle_cell<api::account_cache_actor> account_cache;
  api::handle_cell<api::catalog_manager_actor> catalog_manager;
  /// The clients with streams to this node, or null while it accepts none. The
  /// wiring writes this.
  atomic_ptr<std::shared_ptr<api::client_streams>> clients{};
  atomic_ptr<std::shared_ptr<const api::question_handler>> questions{};
  /// The process (`member::boot`) of each member to which this node has a
  /// connection; may be null. The peer sender writes this.
  atomic_ptr<std::shared_ptr<const std::map<node_id, std::uint64_t>>>
      connected_boots{};
  /// May be null. The peer sender writes this.
  atomic_ptr<std::shared_ptr<const std::map<node_id, peer_route>>> routes{};
  /// Null on a standalone node. The fitness monitor writes this, and the next,
  /// which every request reads.
  atomic_ptr<fitness::cluster_view_ptr> fitness{};
  std::atomic<fitness::ailment> steps_aside_for{fitness::ailment::none};
  /// Why a member refuses this node, if one does. The peer sender writes this.
  std::atomic<cluster::refusal_cause> refused_as{cluster::refusal_cause::none};
  /// False from the moment a store stops until replicas may write again.
  std::atomic<bool> stores_work{true};
  /// Meanwhile, this actor rejects writes with the reason (store_recovery.hpp).
  api::handle_cell<api::replica_actor> write_rejecter;
  /// Ends the process, because its version is too old for the data. It is set
  /// before the first actor starts, and may be null.
  std::function<void(const error&)> stop_for_upgrade;
  /// The metrics of these actors.
  node_figures figures;

  state_worker_actor worker_of(partition_id p) const {
    return workers[p.value % workers.size()].load();
  }
  /// Returns the actor that forwards applied changes, or null if unfollowed.
  partition_server_actor follower_of(partition_id p) const {
    return followed[p.value].load() ? partition_server.load()
                                    : partition_server_actor{};
  }
  /// The count excludes partition 0.
  std::uint64_t partitions() const { return replicas.size() - 1; }
  /// Returns, in order, those partitions that readers get from local tables.
  std::vector<std::uint64_t> shown_partitions() const {
    std::vector<std::uint64_t> out;
    for (std::uint64_t p = 1; p < views.size(); ++p)
      if (views[p].is_here())
        out.push_back(p);
    return out;
  }
  /// These return the actors that read and write the partition for this node.
  api::state_actor tables_of(partition_id p) const {
    if (views[p.value].is_here())
      return worker_of(p);
    return proxies[p.value].load();
  }
  api::replica_actor writer_to(partition_id p) const {
    if (!stores_work.load())
      return write_rejecter.load();
    if (views[p.value].is_here())
      return replicas[p.value].load();
    return proxies[p.value].load();
  }
};

} // namespace muster::runtime
