#pragma once

#include <memory>
#include <optional>
#include <string>

#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/typed_actor.hpp>

#include "actors/api/actors.hpp"
#include "actors/api/message_code.hpp"
#include "actors/core/cluster/member_warnings.hpp"
#include "actors/core/cluster/membership_core.hpp"

namespace muster::pb {
class PeerHello;
}

/// The messages of the membership and placement actors.
namespace muster::runtime {

/// From the peer receiver to the placement actor: another node's
/// pb::PlacementCall. The response is a pb::PlacementReport.
struct placement_here {
  std::string call;
};
/// To the membership actor: another node's membership record.
struct record_received {
  std::shared_ptr<const pb::MembershipRecord> record;
};
/// To the membership actor: a node responded, or did not (`peer_missed`).
struct peer_seen {
  node_id from;
  cluster::member_facts facts;
  /// The node knows of a cluster.
  bool clustered = false;
  /// How far its clock is ahead, if it reports the time.
  std::optional<milliseconds> clock_offset{};
};
struct peer_missed {
  node_id from;
  /// A different node responded at its address.
  bool replaced = false;
};
/// To the membership actor: the hello of an admitted member.
struct member_greeted {
  std::shared_ptr<const pb::PeerHello> hello;
};
/// To the membership actor: this node has refused a process.
struct peer_refused {
  cluster::peer_refusal what;
};
/// Tracks which members are alive (membership.hpp).
using membership_actor =
    caf::typed_actor<caf::reacts_to<peer_seen>, caf::reacts_to<peer_missed>,
                     caf::reacts_to<member_greeted>,
                     caf::reacts_to<peer_refused>,
                     caf::reacts_to<record_received>>;

/// Decides which nodes host each partition's replicas (placement.hpp).
using placement_actor = api::placement_actor::extend<
    caf::replies_to<placement_here>::with<std::string>>;

} // namespace muster::runtime

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::placement_here)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::record_received)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::peer_seen)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::peer_missed)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::peer_refused)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::member_greeted)
