#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <caf/stateful_actor.hpp>
#include <caf/typed_event_based_actor.hpp>

#include "actors/core/fitness/apply_lag.hpp"
#include "actors/core/raft/bound_writes.hpp"
#include "actors/core/raft/fsm.hpp"
#include "actors/runtime/raft/leader_forwarder.hpp"
#include "actors/runtime/raft/member.hpp"

/// The inside of a replica actor; `spawn_replica` in member.hpp is what others
/// use.
namespace muster::runtime {

/// To oneself: hand the proposals collected from the mailbox to the core.
struct flush_proposals {};
/// To oneself on a standalone node, which gets no `raft_tick`.
struct forwarder_tick {};

using replica_impl = member_actor::extend<caf::reacts_to<log_written>,
                                          caf::reacts_to<applied_upto>,
                                          caf::reacts_to<hold_proposals>,
                                          caf::reacts_to<flush_proposals>,
                                          caf::reacts_to<forwarder_tick>>;

/// One member of one partition's group: carries out what the Raft core says,
/// and answers writes and reads, if need be by way of the member that leads.
/// Everything runs on the actor's thread.
class replica_state {
public:
  static inline const char* name = "replica";

  explicit replica_state(replica_impl::pointer self) : self_(self) {}

  void start(replica_parts parts);

  // replica.cpp: the leader's side.
  caf::result<model::outcome> propose(const api::propose& m);
  caf::result<model::outcome> propose(const propose_here& m);
  caf::result<model::outcome> propose(const api::propose_in_term& m);
  caf::result<log_index> read(const api::read_barrier& m);
  caf::result<log_index> read(const read_here& m);
  caf::result<log_index> begin_read(bool by_other);
  void flush();
  void hold(const hold_proposals& m);
  void on_written(const log_written& m);
  void on_applied(const applied_upto& m);
  void on_tick(const fitness::cluster_view* fitness = nullptr);
  void on_disconnected(const peer_disconnected& m);
  void on_forwarder_tick();
  void on_messages(const raft_in& m);

  // replica_members.cpp
  caf::result<group_status> status() const;
  caf::result<api::done> change(const change_group& m);
  caf::result<api::done> hand_over_to(const hand_over& m);
  caf::result<raft::log_position>
  removal_permit(const get_removal_permit& m) const;
  caf::result<api::done> give_up(const give_up_group& m);
  caf::result<raft::log_position> leave_to_learn();
  void answer_elsewhere();

  // replica_snapshots.cpp
  caf::result<raft::snapshot_meta> plan(const plan_cut& m);
  void on_cut(const log_cut& m);
  caf::result<snapshot_terms> describe(const describe_snapshot& m);
  caf::result<bool> weigh(const weigh_snapshot& m);
  caf::result<api::done> accept(const take_snapshot& m);

private:
  struct collected {
    std::shared_ptr<const pb::Command> command;
    std::shared_ptr<const std::string> payload;
    reply to;
    /// Another member passed it on, and does so again if need be.
    bool passed = false;
    trace::span traced = {};
    term_binding bound{};
  };
  struct committed_proposals {
    log_index upto;
    std::size_t bytes = 0;
  };
  struct unsynced_write {
    std::uint64_t number = 0;
    std::size_t bytes = 0;
  };
  struct waiting_read {
    std::uint64_t context;
    log_index index;
    reply to;
    bool by_other; ///< who asks again by itself
  };
  struct arrived_snapshot {
    take_snapshot what;
    reply to;
  };

  leader_forwarder_parts forwarder_parts();
  void schedule_forwarder_tick();
  void cannot_start(const caf::error& e);
  void settled(log_index applied);
  void loaded(const raft::stored_group& stored, log_index applied);
  /// `is_tick`: the other partitions send their heartbeats now too.
  void carry_out(raft::output out, bool is_tick = false);
  void send_messages(std::vector<raft::message> messages, bool is_tick);
  void send_apply(raft::output& out);
  void answer_reads();
  void announce();
  void note_figures();
  void note_contact();
  void note_lag();
  void follow_fitness(const fitness::cluster_view& fitness);
  bool is_backlogged() const;
  void lead_or_follow();
  void report_leadership();
  void hand_over_to_any();
  bool leads() const {
    return has_input() && core_->current_role() == raft::role::leader;
  }
  /// Whether the core takes inputs now: not while a snapshot is installed, and
  /// not once the group is given up here.
  bool has_input() const { return core_ && !installing_ && !given_up_; }
  bool shows(log_index index);
  /// Whether there is somebody else who may lead.
  bool has_others() const { return static_cast<bool>(parts_->peer_sender); }
  steady_time now() const { return parts_->time.steady(); }
  /// Whether it may be written: it makes sense, and all members apply it.
  result<void> check(const pb::Command& command) const;
  caf::result<model::outcome> take(std::shared_ptr<const pb::Command> command,
                                   bool by_other, term_binding bound = {});
  result<raft::log_position> append(collected& proposal);

  // replica_snapshots.cpp
  void send_to(node_id follower);
  void install();
  void installed();
  void skip_waiting(log_index upto);
  error refuse(const raft::snapshot_meta& meta, node_id from);

  void guess_leader();
  node_id other_leader() const;
  node_id any_leader() const { return core_ ? core_->leader() : node_id{}; }

  replica_impl::pointer self_;
  std::optional<replica_parts> parts_;
  std::optional<raft::fsm> core_;
  std::vector<collected> collected_;
  steady_time held_until_{}; ///< they stay there until then
  std::size_t bytes_in_progress_ = 0;
  std::deque<waiting_proposal> waiting_;
  raft::appended_tickets tickets_;
  /// Proposals that the state worker has yet to apply, and their total size.
  std::deque<committed_proposals> committed_;
  std::size_t bytes_committed_ = 0;
  /// Proposed while this node led: applied or overtaken, some day.
  std::vector<waiting_proposal> stale_;
  std::vector<waiting_read> reads_;
  std::uint64_t read_context_ = 0;
  std::deque<unsynced_write> unsynced_;
  std::size_t bytes_unsynced_ = 0;
  fitness::apply_lag lag_;
  /// The core's last contact, and the last one that readers can rely on.
  steady_time core_contact_{};
  steady_time last_contact_{};
  steady_time ticked_at_{};
  steady_time contact_doubted_until_{};
  log_index applied_;
  term_id applied_term_;
  std::uint64_t reported_term_ = 0;
  bool announced_ = false;
  bool announcing_ = false;

  /// Where the tables stand that are on their way to other members.
  std::map<node_id, log_index> sending_;
  std::optional<arrived_snapshot> arrived_;
  /// Whose snapshot was refused last, as was logged.
  node_id refused_;
  bool installing_ = false;
  bool given_up_ = false;
  /// Where calls go after that, once one has failed; else 0.
  node_id guessed_leader_;
  std::size_t guesses_ = 0;
  /// It is to be rebuilt.
  bool unwanted_ = false;
  /// And was given up for that, with this floor.
  std::optional<raft::log_position> made_way_;
  /// Readers of this node go elsewhere.
  bool answers_at_once_ = false;

  /// Has the leader do what is asked of this member. A leader with a backlog
  /// uses it as its queue.
  std::optional<leader_forwarder<replica_impl::pointer>> forwarder_;
  bool is_forwarder_tick_due_ = false;
};

} // namespace muster::runtime

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::flush_proposals)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::forwarder_tick)
