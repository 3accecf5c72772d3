#pragma once

#include <memory>

#include "actors/api/actor_handle.hpp"
#include "actors/api/messages.hpp"

namespace muster::accounts {
class table_snapshot;
} // namespace muster::accounts

/// Messages of the actor that caches users, roles and permissions on this node.
namespace muster::api {

/// A snapshot of all accounts (core/accounts/table_snapshot.hpp).
using account_snapshot_ptr = std::shared_ptr<const accounts::table_snapshot>;

/// Proposes an accounts command. The response is a `model::outcome`, sent once
/// this node's `account_snapshot` reflects the change. Other nodes follow
/// promptly. Errors are as for `propose`.
struct change_accounts {
  request_meta meta;
  std::shared_ptr<const pb::Command> command;
};

/// Maintains the node's `account_snapshot`. There is one per node.
using account_cache_actor =
    actor_handle<replies_to<change_accounts, model::outcome>>;

} // namespace muster::api

MUSTER_LOCAL_MESSAGE(api::change_accounts)
