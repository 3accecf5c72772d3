#pragma once

#include <string>

#include <caf/allowed_unsafe_message_type.hpp>

#include "actors/runtime/raft/member.hpp"

/// Messages to the supervisor about a partition's replica.
namespace muster::runtime {

/// Reports that this node's replica has diverged from the others. It is no
/// longer read, and for partition 0 the node becomes not ready. Once a leader
/// confirms that the others can do without it, its log and tables are deleted,
/// and a new replica fetches both from the members. Repeats are ignored until
/// that is done. A standalone node has no other copy, so it continues.
struct rebuild_group {
  partition_id partition;
  std::string reason; ///< for the log
};
/// Reports a peer's Raft message for a group without a local replica.
struct group_called {
  partition_id partition;
  raft_in said;
};

} // namespace muster::runtime

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::group_called)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::rebuild_group)
