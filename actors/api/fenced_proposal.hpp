#pragma once

#include <cstdint>
#include <memory>

#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/typed_actor.hpp>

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
    caf::typed_actor<caf::replies_to<propose_in_term>::with<model::outcome>>;

/// A struct, so that headers without CAF can declare it.
struct fenced_replica {
  fenced_replica_actor actor; ///< null if this node has no running replica
};

} // namespace muster::api

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::api::propose_in_term)
