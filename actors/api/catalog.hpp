#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include <caf/typed_actor.hpp>

#include "actors/api/messages.hpp"

namespace muster::catalog {
class table_snapshot;
} // namespace muster::catalog

/// Hosts with their services and checks, sessions and keys, on this node.
namespace muster::api {

/// A snapshot of the whole catalog (core/catalog/table_snapshot.hpp).
using catalog_ptr = std::shared_ptr<const catalog::table_snapshot>;

/// Proposes a `CatalogChange`. The response is a `model::outcome`, sent once
/// this node's catalog reflects the change. Other nodes follow promptly. Errors
/// are as for `propose`.
struct change_catalog {
  request_meta meta;
  std::shared_ptr<const pb::Command> command;
};

/// The response is `done`, sent once this node's catalog reflects all changes
/// that any node has acknowledged before.
struct catch_up_catalog {
  request_meta meta;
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
    caf::typed_actor<caf::replies_to<change_catalog>::with<model::outcome>,
                     caf::replies_to<catch_up_catalog>::with<done>,
                     caf::replies_to<watch_catalog>::with<done>,
                     caf::replies_to<unwatch_catalog>::with<done>>;

} // namespace muster::api

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::api::change_catalog)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::api::catch_up_catalog)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::api::watch_catalog)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::api::unwatch_catalog)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::api::catalog_fired)
