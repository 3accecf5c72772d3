#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/typed_actor.hpp>

#include "actors/api/actors.hpp"
#include "actors/core/raft/message.hpp"
#include "actors/runtime/raft/comparer.hpp"
#include "actors/runtime/raft/snapshots.hpp"

namespace muster::pb {
class PeerAnswer;
}

/// What the node's only way to other nodes is asked for.
namespace muster::runtime {

/// To the peer sender: for members on other nodes. May be lost.
struct raft_out {
  partition_id partition;
  std::vector<raft::message> messages;
};
/// To the peer sender, from the peer receiver: answers of another node, and an
/// answer for one (pb::PeerAnswer).
struct calls_answered {
  node_id by;
  std::vector<std::shared_ptr<const pb::PeerAnswer>> answers;
};
struct answer_call {
  node_id to;
  std::shared_ptr<const pb::PeerAnswer> answer;
};
/// To the peer sender: have the replica on that node do so. Without an answer
/// the outcome is `unknown`.
struct propose_at {
  node_id to;
  partition_id partition;
  std::shared_ptr<const pb::Command> command;
};
struct read_at {
  node_id to;
  partition_id partition;
  bool by_several = false; ///< as in `read_here`
};
/// To the peer sender: have that node's placement do so (pb::PlacementCall).
/// -> its answer
struct placement_at {
  node_id to;
  std::string call;
};
/// To the peer sender: the members in `node_context::members`, or this node's
/// own state, have changed.
struct members_changed {};
/// To the peer sender, from the peer receiver: that node can be reached, it
/// reached us.
struct peer_greeted {
  node_id from;
};
/// To the peer sender: a pb::DistroMessage for another node's distro. May be
/// lost; if there is no way, distro is told so.
struct distro_out {
  node_id to;
  std::shared_ptr<const std::string> body;
};
/// To the peer sender: ask a member that of its clients (pb::ClientsCall). ->
/// pb::ClientsReport, serialized
struct clients_at {
  node_id to;
  std::string call;
};
/// To the peer sender: have that node's partition server do so.
struct read_partition_at {
  node_id to;
  partition_id partition;
  std::string read;
};
/// The node's only way to other nodes (peer.hpp).
using peer_sender_actor =
    caf::typed_actor<caf::reacts_to<raft_out>, caf::reacts_to<distro_out>,
                     caf::reacts_to<sum_out>, caf::reacts_to<calls_answered>,
                     caf::reacts_to<answer_call>, caf::reacts_to<peer_greeted>,
                     caf::reacts_to<members_changed>,
                     caf::replies_to<placement_at>::with<std::string>,
                     caf::replies_to<propose_at>::with<model::outcome>,
                     caf::replies_to<read_at>::with<log_index>,
                     caf::replies_to<offer_at>::with<std::uint64_t>,
                     caf::replies_to<pull_at>::with<std::string>,
                     caf::replies_to<clients_at>::with<std::string>,
                     caf::replies_to<read_partition_at>::with<std::string>>;

} // namespace muster::runtime

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::read_at)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::calls_answered)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::answer_call)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::propose_at)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::raft_out)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::read_partition_at)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::placement_at)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::members_changed)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::peer_greeted)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::distro_out)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::clients_at)
