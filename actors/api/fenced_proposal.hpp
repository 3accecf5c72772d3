#pragma once

#include <cstdint>
#include <memory>

#include "actors/api/actor_handle.hpp"
#include "actors/api/actors.hpp"

namespace muster::api {

/// Like `propose`, but this node's replica appends the command to the log only
/// while it leads in `term`, and never forwards it. Raft then commits the entry
/// before all entries of later leaders, or not at all. The term stays on this
/// node, so neither the log format nor other members are involved.
/// `unavailable`: the term is over, and nothing was done.
struct propose_in_term {
  request_meta meta;
  std::shared_ptr<const pb::Command> command;
  std::uint64_t term = 0;
};

using fenced_replica_actor =
    actor_handle<replies_to<propose_in_term, model::outcome>>;

/// A struct, so that headers without CAF can declare it.
struct fenced_replica {
  fenced_replica_actor actor; ///< null if this node has no running replica
};

} // namespace muster::api

MUSTER_LOCAL_MESSAGE(api::propose_in_term)
