#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include <caf/typed_actor.hpp>

#include "actors/api/messages.hpp"

namespace muster::catalog {
class book;
} // namespace muster::catalog

/// Hosts with their services and checks, sessions and keys, on this node.
namespace muster::api {

/// All of them as of one moment (core/catalog/book.hpp).
using catalog_ptr = std::shared_ptr<const catalog::book>;

/// Proposes a `CatalogChange`. -> model::outcome, once this node's catalog
/// shows what it did; other nodes follow at once. Errors as of `propose`.
struct change_catalog {
  request_meta meta;
  std::shared_ptr<const pb::Command> command;
};

/// -> done, once this node's catalog shows all that was acknowledged before,
/// anywhere.
struct catch_up_catalog {
  request_meta meta;
};

/// -> done, once registered. Names as of core/catalog/watched_rows.hpp. Later
/// watches of the same watcher add to it.
struct watch_catalog {
  watcher who;
  std::vector<std::string> names;
};
struct unwatch_catalog {
  watcher who;
};
/// To a target, once the catalog shows the change.
struct catalog_fired {
  std::vector<std::uint64_t> tokens;
  trace::shared_span traced = {};
};

/// Keeps the node's catalog. One per node.
using catalog_keeper_actor =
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
