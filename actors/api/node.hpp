#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "actors/api/accounts.hpp"
#include "actors/api/actors.hpp"
#include "actors/api/caf_declarations.hpp"
#include "actors/api/catalog.hpp"
#include "actors/api/clients.hpp"
#include "actors/api/config_index.hpp"
#include "actors/api/connection.hpp"
#include "actors/api/members.hpp"
#include "actors/api/service_directory.hpp"
#include "actors/core/access/directory.hpp"
#include "actors/core/base/clock.hpp"

namespace muster::fitness {
struct cluster_view;
}

/// What a front-end may use of the node it runs on.
namespace muster::api {

/// How far the node is. `serving` = all partitions held here have a leader known
/// and were caught up once; `draining` = SIGTERM came, finish what was accepted;
/// `impaired` = it serves, but its stores take no writes now; `lagging` = its
/// data is falling behind, and fitter members take over its work.
enum class node_state : std::uint8_t {
  starting,
  serving,
  draining,
  impaired,
  lagging
};

/// Facts that do not change while the process runs.
struct node_facts {
  std::string version;         ///< of Muster
  std::string advertised_ip;
  std::uint16_t http_port = 8848;
  std::uint16_t sdk_port = 9848;
  bool standalone = true;
  std::uint64_t partitions = 16; ///< config partitions, 1…P
};

/// A partition's group as its member on this node saw it at its last tick.
struct group_facts {
  node_id leader; ///< 0: none is known
  std::uint64_t term = 0;
  std::uint64_t applied = 0;
  /// How old the replica's data may be: the time since it heard from a leader,
  /// or its apply lag if that is longer. It is 0 on a leader that keeps up.
  milliseconds last_contact{};
  std::shared_ptr<const std::vector<node_id>> voters = {}; ///< may be null
};

/// Handles and read sides. Thread-safe; outlives every front-end. Handles may
/// change when a supervisor restarts an actor: take them anew for each request.
class node {
public:
  virtual ~node() = default;

  virtual caf::actor_system& system() = 0;
  virtual const clock& time() const = 0;
  virtual const node_facts& facts() const = 0;
  virtual node_state state() const = 0;
  /// Whether this node is unfit and leaves its clients to fitter members.
  virtual bool steps_aside() const {
    return state() == node_state::impaired && !facts().standalone;
  }
  /// The fitness of all members and of their links. Null on a standalone node.
  virtual std::shared_ptr<const fitness::cluster_view> fitness() const {
    return {};
  }
  /// From now on, for the whole process. `invalid_argument` if the name is not
  /// one of trace, debug, info, warn, error, off.
  virtual result<void> set_log_level(std::string_view name) = 0;

  /// Who is in the cluster; a node that stands alone is its only member. Never
  /// null once the node was started.
  virtual member_list_ptr members() const = 0;

  virtual const config_index& configs() const = 0;
  virtual const service_directory& services() const = 0;
  /// Who is known as of now, and who may do what. Null: there are no accounts.
  virtual access::directory_ptr accounts() const { return {}; }
  /// The same with hashes of passwords, roles, permissions and secrets. Null
  /// until it was read, which a node that serves has done.
  virtual account_snapshot_ptr account_snapshot() const { return {}; }
  /// Who changes them; null while being restarted.
  virtual account_cache_actor account_cache() const { return {}; }

  /// Hosts, sessions and keys as of now. Null until they were read.
  virtual catalog_ptr catalog() const { return {}; }
  /// Its hosts, services and checks together with the instances of `services()`.
  virtual merged_catalog_ptr merged_catalog() const {
    return muster::catalog::as_merged(catalog());
  }
  /// The services of another namespace than the default one, in that form.
  /// Null: that namespace is not shown so.
  virtual merged_catalog_ptr catalog_of(std::string_view /*space*/) const {
    return {};
  }
  /// False if snapshots that are taken after this call reflect the input. Else
  /// a reader that needs it sends `catch_up_catalog` first.
  virtual bool catalog_lacks(catalog_input /*input*/) const { return false; }
  /// Who changes them; null while being restarted.
  virtual catalog_manager_actor catalog_manager() const { return {}; }

  virtual group_facts group(partition_id /*partition*/) const { return {}; }
  /// How far a member last said it had applied partition 0; 0: not known.
  virtual log_index applied_by(node_id /*member*/) const { return {}; }
  /// The group member of a partition; null while it is being restarted.
  virtual replica_actor replica(partition_id partition) const = 0;
  /// Who reads that partition's tables; null while being restarted.
  virtual state_actor tables(partition_id partition) const = 0;
  virtual namespaces_actor namespaces() const = 0;
  /// Null while being restarted, and on a node that stands alone.
  virtual placement_actor placement() const { return {}; }
  /// Spreads clients over the nodes, and carries the front ends' queries to
  /// other members. Null while being restarted.
  virtual balancer_actor balancer() const { return {}; }

  /// Starts the actor of an accepted stream. `resource_exhausted` above the
  /// connection limit, `unavailable` while not serving.
  virtual result<connection_actor> connect(client_info info,
                                           std::shared_ptr<push_sink> sink) = 0;
};

/// Whether the node refuses its clients now. An impaired one goes on with all
/// that needs no disk, unless clients have fitter members to ask.
inline bool is_closed(const node& n) {
  const auto now = n.state();
  return now == node_state::starting || now == node_state::lagging
         || (now == node_state::impaired && n.steps_aside());
}

/// The same for APIs whose clients accept old data and often know only one
/// address, such as DNS. A lagging node is still better for them than an error.
inline bool is_closed_to_stale_reads(const node& n) {
  return n.state() != node_state::lagging && is_closed(n);
}

} // namespace muster::api
