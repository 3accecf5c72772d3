#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "actors/core/base/backoff.hpp"
#include "actors/core/base/result.hpp"
#include "actors/core/raft/message.hpp"
#include "actors/core/raft/ports.hpp"

/// Decides which replicas a node runs: when they start, wait and restart, how
/// they are rebuilt from other nodes or removed, and whose tables readers use.
namespace muster::cluster {

/// The current state of the components that replicas depend on.
struct replica_needs {
  bool log_writer = false;
  /// A partition uses the worker at its number modulo the worker count.
  std::vector<bool> state_workers;
  /// True on a standalone node, which needs none.
  bool peer_sender = false;
  /// Whether this node is an initial voter of the groups; unset until known.
  std::optional<bool> is_first_voter;
};

/// An action to perform for one partition.
struct replica_order {
  enum class what : std::uint8_t {
    // These get one response: `loaded`, `on_rebuild_accepted` or `done`, or
    // else `failed`.
    load_log,       ///< read the group's state from the log store
    hide_tables,    ///< send this node's readers and writers to other nodes
    show_tables,    ///< use partition 0's hidden tables, now replaced, again
    ask_to_leave,   ///< ask the replica whether `floor` lets it leave
    ask_to_rebuild, ///< ask the replica whether the others can do without it
    forget_log,     ///< delete the log, except for `floor`
    forget_tables,  ///< delete the tables durably
    begin_log,      ///< start a new log after the tables were deleted
    // The response is `ended`, whenever the replica ends.
    start_replica,
    // These get no response.
    end_replica,
    answer_at_once, ///< tell the replica that readers no longer use its tables
    offer_tables,   ///< tell the replica's stand-in that it has caught up
  };
  what todo = what::load_log;
  partition_id partition;
  raft::log_position floor{};
  /// The local data differs from that of the other members.
  bool disowned = false;

  bool operator==(const replica_order&) const = default;
};

/// A message for the node's log.
struct replica_log_message {
  enum class weight : std::uint8_t { notice, warning, fault };
  weight how = weight::notice;
  std::string text;
};

/// The life cycles of all replicas of one node.
///
/// Inputs are member functions. The supervisor calls them on one thread,
/// executes the orders of `take_output` in sequence, and calls `tick` at
/// `next_poll_time`. Only the log store remembers removed groups across
/// restarts. Invariants:
/// - A partition has at most one order that awaits a response.
/// - Readers move away before a leaving replica is stopped or its log deleted.
/// - Old tables are deleted before a new log starts.
/// - A removed replica is created again only when members contact this node.
class replica_lifecycle {
public:
  struct settings {
    /// Not counting partition 0.
    std::uint64_t partitions = 0;
    /// If false, every partition always has a local replica.
    bool in_cluster = false;
    /// How long a departing replica may keep responding.
    milliseconds answer_wait{5'000};
  };
  struct output {
    std::vector<replica_order> orders;
    std::vector<replica_log_message> remarks;
    /// Set when it changes: whether all partitions are usable on this node.
    std::optional<bool> all_usable;
  };

  /// If a group that was to be rebuilt does not contact this node for this
  /// long, the node counts as removed from it.
  static constexpr milliseconds contact_timeout{60'000};

  explicit replica_lifecycle(const settings& s);

  // -- node events --
  void set_needs(replica_needs needs, steady_time now);
  /// No more writes are possible. The log writer and the replicas stop.
  void stores_stopped();
  void stores_recovered(steady_time now);
  void tick(steady_time now);

  // -- partition events; unknown partitions are ignored --
  /// The replica has caught up.
  void caught_up(partition_id p, steady_time now);
  /// The replica's stand-in can now serve readers and writers.
  void on_proxy_ready(partition_id p);
  /// Members have sent messages to a group that has no local replica.
  void called(partition_id p, const std::vector<raft::message>& messages,
              steady_time now);
  /// A leader reports that the group has removed this node, and its commit
  /// position at that time (raft::fsm::removal_permit). The report may be old.
  void removed(partition_id p, const raft::log_position& permit,
               steady_time now);
  /// The replica's data differs from that of the other members.
  void differs(partition_id p, const std::string& reason, steady_time now);
  void ended(partition_id p, const std::string& reason, steady_time now);

  // -- responses to orders --
  void loaded(partition_id p, const raft::stored_group& found, steady_time now);
  /// The replica accepts no more input from now on.
  void on_rebuild_accepted(partition_id p, const raft::log_position& floor,
                           steady_time now);
  void done(const replica_order& order, steady_time now);
  void failed(const replica_order& order, const error& why, steady_time now);

  output take_output();
  /// Returns nullopt if only inputs can change the state.
  std::optional<steady_time> next_poll_time() const;

  /// True from when a replica is no longer read until its successor has caught
  /// up with the others.
  bool is_rebuilding(partition_id p) const;
  /// Whether this node's votes in the group are recorded on disk.
  bool is_bound(partition_id p) const { return groups_[p.value].bound; }
  /// Whether the stand-in should switch to the local tables.
  bool is_offered(partition_id p) const { return groups_[p.value].offered; }

private:
  using what = replica_order::what;
  using weight = replica_log_message::weight;

  enum class stage : std::uint8_t {
    unknown, ///< the log store is being queried
    /// The disk has no record of a replica. An initial voter starts one. Any
    /// other node may have lost its votes and acknowledgements as a member, so
    /// it waits for a removal permit, which binds it to them.
    fresh,
    binding, ///< storing a removal permit
    held,    ///< has a log, and runs a replica whenever it can
    leaving, ///< the replica is frozen, and its log is being deleted
    gone,    ///< absent until members contact it
    coming,  ///< contacted: deletes leftover tables and starts a log
  };
  enum class rebuilding : std::uint8_t {
    no,
    wanted, ///< the others still need the replica, or readers still use it
    begun,  ///< the replica is leaving, or its successor is catching up
  };
  struct group {
    stage at = stage::unknown;
    rebuilding rebuild = rebuilding::no;
    /// The order that awaits a response.
    std::optional<what> asked;
    bool runs = false;
    /// Orders sent to a departing replica: first `answer_at_once`, then
    /// `end_replica`.
    std::uint8_t stop_orders_sent = 0;
    /// Whether readers and writers use other nodes' tables. Partition 0 has no
    /// stand-in, so it is unavailable while hidden.
    bool hidden = false;
    bool offered = false;
    bool caught_up = false;
    bool usable = false;
    bool bound = false;
    bool has_tables = true;
    backoff delay;
    steady_time start_at{};
    /// No other order is tried before this time.
    steady_time next_order_at{};
    /// The deadline for being contacted while it is gone but due to be rebuilt.
    steady_time contact_deadline{};
    std::optional<steady_time> next_poll_at;
    /// This node has acknowledged no log entry beyond this position.
    raft::log_position floor;
    /// A removal that the replica has not evaluated yet.
    std::optional<raft::log_position> removal;
    std::string trouble; ///< the error that was reported last
  };

  group* find(partition_id p);
  bool may_run(partition_id p) const;
  bool has_worker(partition_id p) const;

  void advance_partition(partition_id p, steady_time now);
  void start(partition_id p, group& g, steady_time now);
  void advance_held(partition_id p, group& g);
  void advance_leaving(partition_id p, group& g, steady_time now);
  void advance_gone(partition_id p, group& g, steady_time now);
  void advance_all(steady_time now);
  static void leave(group& g, const raft::log_position& floor);
  static void forgotten(group& g, steady_time now);
  static void hidden(partition_id p, group& g);
  void rebuilt(partition_id p, group& g);

  void emit_order(what todo, partition_id p) {
    out_.orders.push_back({todo, p});
  }
  void ask(group& g, replica_order o);
  void remark(weight how, std::string text) {
    out_.remarks.push_back({how, std::move(text)});
  }
  void complain(group& g, const std::string& text, const error& why);

  settings settings_;
  replica_needs needs_;
  bool stores_work_ = true;
  /// Restarted replicas become usable as soon as they have caught up.
  bool stores_stopped_once_ = false;
  bool reported_usable_ = false;
  std::vector<group> groups_;
  output out_;
};

} // namespace muster::cluster
