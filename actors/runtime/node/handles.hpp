#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

#include <caf/actor.hpp>

#include "actors/api/accounts.hpp"
#include "actors/api/clients.hpp"
#include "actors/api/handle_cell.hpp"
#include "actors/api/node.hpp"
#include "actors/runtime/base/figures.hpp"
#include "actors/runtime/cluster/messages.hpp"
#include "actors/runtime/naming/distro.hpp"
#include "actors/runtime/node/messages.hpp"
#include "actors/runtime/partition/messages.hpp"

namespace muster::runtime {

/// Where the current handles are. Written by the supervisor, read by anybody.
struct node_handles {
  explicit node_handles(std::size_t partitions, std::size_t worker_count)
      : workers(worker_count), replicas(partitions + 1),
        proxies(partitions + 1), bound(partitions + 1), views(partitions + 1),
        followed(partitions + 1), figures(partitions + 1) {}

  /// These are null on a node that stands alone.
  api::handle_cell<membership_actor> membership;
  api::handle_cell<peer_sender_actor> peer_sender;
  api::handle_cell<snapshot_sender_actor> snapshot_sender;
  api::handle_cell<snapshot_receiver_actor> snapshot_receiver;
  api::handle_cell<distro_actor> distro;
  api::handle_cell<comparer_actor> comparer;
  api::handle_cell<placement_actor> placement;
  api::handle_cell<caf::actor> joiner;
  api::handle_cell<log_writer_actor> writer;
  std::vector<api::handle_cell<state_worker_actor>> workers;
  /// By partition number, 0…P, as the next five. Null where there is none.
  std::vector<api::handle_cell<member_actor>> replicas;
  /// Null for partition 0, and on a node that stands alone.
  std::vector<api::handle_cell<partition_proxy_actor>> proxies;
  /// Whether the node's disk knows what it voted for in the group: else it is
  /// made no member. Written by the supervisor.
  std::vector<std::atomic<bool>> bound;
  /// Whose tables readers of this node get.
  std::vector<cluster::partition_view> views;
  /// Whether other nodes follow what is applied here. Written by the partition
  /// server.
  std::vector<std::atomic<bool>> followed;
  api::handle_cell<partition_server_actor> partition_server;
  /// Of the children above.
  api::handle_cell<caf::actor> supervisor;
  api::handle_cell<api::namespaces_actor> namespaces;
  api::handle_cell<api::balancer_actor> balancer;
  api::handle_cell<api::account_keeper_actor> account_keeper;
  api::handle_cell<api::catalog_keeper_actor> catalog_keeper;
  /// The clients with streams to this node; null while it takes none. Written
  /// by the wiring.
  std::atomic<std::shared_ptr<api::client_streams>> clients{};
  std::atomic<std::shared_ptr<const api::question_handler>> questions{};
  /// False from the moment a store stops until replicas may write again.
  std::atomic<bool> stores_work{true};
  /// Says meanwhile why there are no writes (store_keeper.hpp).
  api::handle_cell<api::replica_actor> refuser;
  /// What these actors count.
  node_figures figures;

  state_worker_actor worker_of(partition_id p) const {
    return workers[p.value % workers.size()].load();
  }
  /// Who tells other nodes what is applied; null if none wants to know.
  partition_server_actor follower_of(partition_id p) const {
    return followed[p.value].load() ? partition_server.load()
                                    : partition_server_actor{};
  }
  /// Without partition 0.
  std::uint64_t partitions() const { return replicas.size() - 1; }
  /// Of those, the ones whose own tables readers get, in order.
  std::vector<std::uint64_t> shown_partitions() const {
    std::vector<std::uint64_t> out;
    for (std::uint64_t p = 1; p < views.size(); ++p)
      if (views[p].is_here())
        out.push_back(p);
    return out;
  }
  /// Who reads the partition for this node, and who writes to it.
  api::state_actor tables_of(partition_id p) const {
    if (views[p.value].is_here())
      return worker_of(p);
    return proxies[p.value].load();
  }
  api::replica_actor writer_to(partition_id p) const {
    if (!stores_work.load())
      return refuser.load();
    if (views[p.value].is_here())
      return replicas[p.value].load();
    return proxies[p.value].load();
  }
};

} // namespace muster::runtime
