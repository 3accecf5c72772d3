#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/typed_actor.hpp>

#include "actors/api/actors.hpp"
#include "actors/api/message_code.hpp"
#include "actors/core/fitness/view.hpp"
#include "actors/core/raft/message.hpp"
#include "actors/runtime/raft/comparer.hpp"
#include "actors/runtime/raft/snapshots.hpp"

namespace muster::pb {
class PeerAnswer;
}

/// Messages of the peer sender actor, which sends all traffic to other nodes.
namespace muster::runtime {

/// Raft messages for members on other nodes. They may be lost.
struct raft_out {
  partition_id partition;
  std::vector<raft::message> messages;
  /// They can wait a few milliseconds for more, unless their receiver gets a
  /// response meanwhile.
  bool can_wait = false;
};
/// From the peer receiver: responses from another node, and a response to send
/// to one (pb::PeerAnswer).
struct calls_completed {
  node_id by;
  std::vector<std::shared_ptr<const pb::PeerAnswer>> answers;
};
struct send_call_response {
  node_id to;
  std::shared_ptr<const pb::PeerAnswer> answer;
  /// It leaves with the next traffic, at the latest with a heartbeat.
  bool can_wait = false;
};
/// Forwards a request to the replica on that node. Without a response, the
/// outcome is `unknown`.
struct propose_at {
  node_id to;
  partition_id partition;
  std::shared_ptr<const pb::Command> command;
  term_id own_term{}; ///< see `pb::PeerCall::term`
  /// See `pb::BoundWrite`. Without a ticket, the command's sequence counts.
  std::uint64_t ticket = 0;
  std::uint64_t oldest_ticket = 0;
};
struct read_at {
  node_id to;
  partition_id partition;
  bool by_several = false; ///< as in `read_here`
  term_id own_term{};      ///< see `pb::PeerCall::term`
};
/// Sends a pb::PlacementCall to that node's placement actor for a response.
struct placement_at {
  node_id to;
  std::string call;
};
/// `node_context::members` or this node's own state has changed.
struct members_changed {};
/// From the peer receiver: that node has contacted us, so it is reachable.
struct peer_greeted {
  node_id from;
};
/// A pb::DistroMessage for another node's distro actor. It may be lost. If the
/// node is unreachable, the local distro actor is notified.
struct distro_out {
  node_id to;
  std::shared_ptr<const std::string> body;
};
/// Asks a member about its clients (pb::ClientsCall). The response is a
/// serialized pb::ClientsReport.
struct clients_at {
  node_id to;
  std::string call;
  milliseconds timeout{};
};
/// Forwards a read to that node's partition server.
struct read_partition_at {
  node_id to;
  partition_id partition;
  std::string read;
};
/// From the fitness monitor: send this node's report, and adapt the routes.
struct fitness_measured {
  fitness::cluster_view_ptr view;
};
/// From the peer receiver: traffic of a member has arrived through another.
struct relayed_from {
  node_id from;
  node_id via;
};
/// From the peer receiver: pass on a pb::RaftTraffic or a pb::RelayedRequest of
/// a member that cannot reach the target.
struct relay_traffic {
  node_id to;
  std::shared_ptr<const std::string> traffic;
};
struct relay_request {
  std::string request;
};
/// The only actor that sends to other nodes (peer.hpp).
using peer_sender_actor = caf::typed_actor<
    caf::reacts_to<raft_out>, caf::reacts_to<distro_out>,
    caf::reacts_to<checksum_out>, caf::reacts_to<calls_completed>,
    caf::reacts_to<send_call_response>, caf::reacts_to<peer_greeted>,
    caf::reacts_to<members_changed>, caf::reacts_to<fitness_measured>,
    caf::reacts_to<relayed_from>, caf::reacts_to<relay_traffic>,
    caf::replies_to<relay_request>::with<std::string>,
    caf::replies_to<placement_at>::with<std::string>,
    caf::replies_to<propose_at>::with<model::outcome>,
    caf::replies_to<read_at>::with<log_index>,
    caf::replies_to<offer_at>::with<std::uint64_t>,
    caf::replies_to<pull_at>::with<std::string>,
    caf::replies_to<clients_at>::with<std::string>,
    caf::replies_to<read_partition_at>::with<std::string>>;

} // namespace muster::runtime

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::read_at)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::calls_completed)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::send_call_response)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::propose_at)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::raft_out)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::read_partition_at)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::placement_at)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::members_changed)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::peer_greeted)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::distro_out)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::clients_at)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::fitness_measured)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::relayed_from)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::relay_traffic)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::relay_request)
