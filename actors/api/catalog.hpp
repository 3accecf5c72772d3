#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "actors/api/actor_handle.hpp"
#include "actors/api/messages.hpp"

namespace muster::catalog {
class merged_snapshot;
class table_snapshot;
std::shared_ptr<const merged_snapshot>
as_merged(std::shared_ptr<const table_snapshot> stored);
} // namespace muster::catalog

/// Messages of the actor that caches the Consul catalog, sessions and KV keys.
namespace muster::api {

/// A snapshot of the whole catalog (core/catalog/table_snapshot.hpp).
using catalog_ptr = std::shared_ptr<const catalog::table_snapshot>;
/// Its hosts with the instances of services (core/catalog/merged_snapshot.hpp).
using merged_catalog_ptr = std::shared_ptr<const catalog::merged_snapshot>;

/// Proposes a `CatalogChange`. The response is a `model::outcome`, sent once
/// this node's catalog reflects the change. Other nodes follow promptly. Errors
/// are as for `propose`.
struct change_catalog {
  request_meta meta;
  std::shared_ptr<const pb::Command> command;
};

/// The two inputs of the catalog's snapshots, which follow them with a delay.
enum class catalog_input : std::uint8_t {
  rows,      ///< what this node has applied to partition 0
  instances, ///< the changes of instances that this node has acknowledged
};

/// The response is `done`, sent once this node's catalog reflects that input as
/// it was when the request was sent. See `node::catalog_lacks`.
struct catch_up_catalog {
  request_meta meta;
  catalog_input input = catalog_input::rows;
};

/// The response is `done`, sent once the watch is registered. The names are
/// those of core/catalog/watched_rows.hpp. Watches of one watcher accumulate.
struct watch_catalog {
  watcher who;
  std::vector<std::string> names;
};
struct unwatch_catalog {
  watcher who;
};
/// Sent to a watch's target once the catalog reflects the change.
struct catalog_fired {
  std::vector<std::uint64_t> tokens;
  trace::shared_span traced = {};
};

/// Maintains the node's catalog. There is one per node.
using catalog_manager_actor =
    actor_handle<replies_to<change_catalog, model::outcome>,
                 replies_to<catch_up_catalog, done>,
                 replies_to<watch_catalog, done>,
                 replies_to<unwatch_catalog, done>>;

} // namespace muster::api

MUSTER_LOCAL_MESSAGE(api::change_catalog)
MUSTER_LOCAL_MESSAGE(api::catch_up_catalog)
MUSTER_LOCAL_MESSAGE(api::watch_catalog)
MUSTER_LOCAL_MESSAGE(api::unwatch_catalog)
MUSTER_LOCAL_MESSAGE(api::catalog_fired)
