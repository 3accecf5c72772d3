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
#include "actors/api/message_code.hpp"
#include "actors/core/base/clock.hpp"
#include "actors/core/cluster/members.hpp"
#include "actors/core/cluster/rebalance.hpp"
#include "actors/core/raft/message.hpp"
#include "actors/runtime/peer/peer_sender.hpp"
#include "actors/runtime/raft/log_writer.hpp"
#include "actors/runtime/raft/state_worker.hpp"

/// Messages and dependencies of the actor that runs this node's Raft replica of
/// one partition (raft/replica.hpp).
namespace muster::runtime {

/// To a replica: time passed.
struct raft_tick {
  fitness::cluster_view_ptr fitness{}; ///< may be null
};
/// To a replica: the connection to that member has closed.
struct peer_disconnected {
  node_id member;
};
/// To a replica: messages from members on other nodes.
struct raft_in {
  std::vector<raft::message> messages;
};
/// Restricts a proposal to one term. 0 means any term.
struct term_binding {
  term_id term{};
  /// For a command with a ticket; see `pb::BoundWrite`.
  std::uint64_t oldest_ticket = 0;
};
/// From the peer sender to a replica: like `propose` and `read_barrier`, but
/// only on the leader. Other replicas just respond with `unavailable`.
struct propose_here {
  std::shared_ptr<const pb::Command> command;
  term_binding bound{};
};
struct read_here {
  /// Respond only if there are other voters. A server started standalone on a
  /// cluster's data leads, but does not know what the others have committed.
  bool by_several = false;
  /// See `raft::fsm::read_index_for`.
  node_id caller{};
  term_id caller_term{};
};
/// To a replica. The response is a group_status.
struct get_group {};
struct group_status {
  term_id term;
  /// The leader as known here, or 0 if there is none.
  node_id leader;
  /// Set only on the leader.
  std::optional<cluster::placed_group> led;
};
/// To a leader. It responds with `done` once the change has started, or with
/// `failed_precondition` if the members are no longer `from`.
struct change_group {
  raft::configuration from;
  raft::configuration to;
};
/// To a leader. It responds with `done` once that node was asked to take over.
struct hand_over {
  node_id to;
};
/// To a leader: requests the log_position that lets a former member give up its
/// replica (raft::fsm::removal_permit).
struct get_removal_permit {
  node_id who;
};
/// To the supervisor, and from there to the replica: a removal permit for this
/// node. The replica responds with `done` and accepts no more input, or with
/// `failed_precondition` if the group may still count on it
/// (raft::fsm::may_give_up).
struct give_up_group {
  partition_id partition;
  raft::log_position removal_permit;
};
/// Sent repeatedly to a replica that must be rebuilt. It responds with its
/// floor and accepts no more input, or with an error that says why it cannot
/// yet (raft::fsm::may_begin_anew).
struct make_way {};
/// To a replica that was given up: readers now go elsewhere, so its pending
/// responses need not wait for its own tables.
struct answer_at_once {};
/// To a replica: asks how far the log can be truncated if the tables are
/// durable up to `applied`, and `kept` earlier entries must stay for lagging
/// members. The response is a snapshot_meta, with index 0 if nothing can be
/// truncated.
struct plan_cut {
  raft::log_position applied;
  std::uint64_t kept = 0;
};
/// To a replica: the log was truncated up to this index.
struct log_cut {
  log_index upto;
};
/// To a replica: hold proposals for this long from now. 0 releases them.
struct hold_proposals {
  milliseconds at_most{};
};
/// To the replica's starter: it leads, and has applied the existing entries.
struct replica_ready {
  partition_id partition;
};
/// A replica as the node itself sees it.
using member_actor = api::replica_actor::extend<
    caf::reacts_to<raft_tick>, caf::reacts_to<raft_in>,
    caf::reacts_to<peer_disconnected>,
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

/// Timing settings for all replicas of a cluster.
struct replica_times {
  /// Determines the cost of an idle group, and so of a node with many groups.
  /// Five heartbeats must be lost before a member starts an election.
  milliseconds heartbeat_every{200};
  milliseconds election_after{1000};
  /// The followers of a failed leader stand for election this far apart.
  milliseconds election_stagger{100};
  /// How long a request waits here for a leader.
  milliseconds leader_wait{4000};
  /// How long it waits for the leader's response.
  milliseconds answer_wait{5000};
  /// How long a snapshot may take to get to another member.
  milliseconds snapshot_wait{1'900'000};
};

/// A replica's dependencies. The referenced objects must outlive it.
struct replica_parts {
  partition_id partition;
  node_id self;
  /// The group's initial members.
  raft::configuration members;
  log_writer_actor writer;
  state_worker_actor worker;
  /// Null on a standalone node.
  peer_sender_actor peer_sender;
  /// The cluster has other members.
  bool has_peers = false;
  /// Returns the current members.
  std::function<cluster::member_list_ptr()> cluster;
  /// Points to `node_context::was_removed`. Null if the node cannot be removed.
  const std::atomic<bool>* was_removed = nullptr;
  /// Returns the current snapshot sender. Not called on a standalone node.
  std::function<snapshot_sender_actor()> sender;
  /// After this replica is given up, its responses must not be newer than what
  /// readers see.
  cluster::partition_view& view;
  const clock& time;
  partition_figures& figures;
  replica_times times;
  /// The limits on the number and size of proposals in progress.
  std::size_t proposals_max = 16384;
  std::size_t proposal_bytes_max = 256U << 20;
  /// Receives `replica_ready` once.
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
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::peer_disconnected)
