#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include <caf/actor_system.hpp>
#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/typed_actor.hpp>

#include "actors/api/actors.hpp"
#include "actors/api/fenced_proposal.hpp"
#include "actors/core/base/clock.hpp"
#include "actors/core/cluster/members.hpp"
#include "actors/core/cluster/rebalance.hpp"
#include "actors/core/raft/message.hpp"
#include "actors/runtime/peer/peer_sender.hpp"
#include "actors/runtime/raft/log_writer.hpp"
#include "actors/runtime/raft/state_worker.hpp"

/// One member of a partition's Raft group, as its node sees it
/// (raft/replica.hpp).
namespace muster::runtime {

/// To a replica: time passed.
struct raft_tick {};
/// To a replica: from members on other nodes.
struct raft_in {
  std::vector<raft::message> messages;
};
/// To a replica, from the peer sender: as `propose` and `read_barrier`, but
/// only if it leads; else `unavailable`, and nothing was done.
struct propose_here {
  std::shared_ptr<const pb::Command> command;
};
struct read_here {
  /// Only if others vote as well: a server started alone on a cluster's data
  /// leads, but does not know what the others have committed.
  bool by_several = false;
};
/// To a replica: -> group_status
struct get_group {};
struct group_status {
  term_id term;
  /// As far as known here; 0 = nobody.
  node_id leader;
  /// None on who does not lead.
  std::optional<cluster::placed_group> led;
};
/// To a replica that leads: -> done, once the change is on its way.
/// `failed_precondition` if the members are not `from` any more.
struct change_group {
  raft::configuration from;
  raft::configuration to;
};
/// To a replica that leads: -> done, once that one was asked to take over.
struct hand_over {
  node_id to;
};
/// To a replica that leads: what lets that node, which is no member, give its
/// replica up (raft::fsm::removal_permit). -> log_position
struct get_removal_permit {
  node_id who;
};
/// To the supervisor, and from it to the replica: a removal permit of this
/// node. -> done, from the replica, which takes no inputs any more;
/// `failed_precondition` if it may be counted on (raft::fsm::may_give_up).
struct give_up_group {
  partition_id partition;
  raft::log_position removal_permit;
};
/// To a replica that is to be rebuilt, again and again: -> its floor, and it
/// takes no inputs any more; an error says why not yet
/// (raft::fsm::may_begin_anew).
struct make_way {};
/// To a replica that was given up: readers go elsewhere, so what it owes need
/// not be shown by its own tables.
struct answer_at_once {};
/// To a replica: how far the log may be cut, if the tables are durable up to
/// `applied` and so many entries before that are to stay for members that are
/// behind. -> snapshot_meta; index 0: not at all
struct plan_cut {
  raft::log_position applied;
  std::uint64_t kept = 0;
};
/// To a replica: the log was cut so.
struct log_cut {
  log_index upto;
};
/// To a replica: proposals wait for so long from now on; 0 lets them go.
struct hold_proposals {
  milliseconds at_most{};
};
/// To whoever started a replica: it leads, and has applied what it found.
struct replica_ready {
  partition_id partition;
};
/// A replica as the node itself sees it.
using member_actor = api::replica_actor::extend<
    caf::reacts_to<raft_tick>, caf::reacts_to<raft_in>,
    caf::replies_to<propose_here>::with<model::outcome>,
    caf::replies_to<api::propose_in_term>::with<model::outcome>,
    caf::replies_to<read_here>::with<log_index>,
    caf::replies_to<get_group>::with<group_status>,
    caf::replies_to<change_group>::with<api::done>,
    caf::replies_to<hand_over>::with<api::done>,
    caf::replies_to<plan_cut>::with<raft::snapshot_meta>,
    caf::reacts_to<log_cut>,
    caf::replies_to<describe_snapshot>::with<snapshot_terms>,
    caf::replies_to<weigh_snapshot>::with<bool>,
    caf::replies_to<take_snapshot>::with<api::done>,
    caf::replies_to<get_removal_permit>::with<raft::log_position>,
    caf::replies_to<give_up_group>::with<api::done>,
    caf::replies_to<make_way>::with<raft::log_position>,
    caf::reacts_to<answer_at_once>>;

/// Of all replicas of a cluster.
struct replica_times {
  /// What an idle group costs, and so a node with many of them, goes with it;
  /// five of them have to get lost before a member wants to lead.
  milliseconds heartbeat_every{200};
  milliseconds election_after{1000};
  /// How long a request waits here for a leader.
  milliseconds leader_wait{4000};
  /// And for the leader's answer.
  milliseconds answer_wait{5000};
  /// How long a snapshot may take to get to another member.
  milliseconds snapshot_wait{1'900'000};
};

/// What a replica works with. References outlive it.
struct replica_parts {
  partition_id partition;
  node_id self;
  /// Who the group begins with.
  raft::configuration members;
  log_writer_actor writer;
  state_worker_actor worker;
  /// Null on a node that stands alone.
  peer_sender_actor peer_sender;
  /// The cluster has other members.
  bool has_peers = false;
  /// Who they are now.
  std::function<cluster::member_list_ptr()> cluster;
  /// `node_context::was_removed`; null if the node never is.
  const std::atomic<bool>* was_removed = nullptr;
  /// Whoever sends snapshots now; not asked on a node that stands alone.
  std::function<snapshot_sender_actor()> sender;
  /// What is answered once this replica is given up may not be newer than what
  /// readers get then.
  cluster::partition_view& view;
  const clock& time;
  partition_figures& figures;
  replica_times times;
  /// Proposals in progress at most, and their bytes.
  std::size_t proposals_max = 16384;
  std::size_t proposal_bytes_max = 256U << 20;
  /// Told once with `replica_ready`.
  caf::actor starter;
  /// Called with the term once this replica leads and has applied all entries
  /// of earlier terms, and with 0 when it steps down. Must not block.
  std::function<void(std::uint64_t)> on_leadership;
};

member_actor spawn_replica(caf::actor_system& system, replica_parts parts);

} // namespace muster::runtime

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::read_here)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::propose_here)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::raft_in)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::raft_tick)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::get_group)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::group_status)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::change_group)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::hand_over)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::get_removal_permit)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::give_up_group)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::make_way)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::answer_at_once)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::replica_ready)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::plan_cut)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::hold_proposals)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::log_cut)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::raft::snapshot_meta)
