#pragma once

#include <cstdint>
#include <variant>
#include <vector>

#include "actors/core/raft/types.hpp"

/// What members of a group say to each other. Every message carries sender,
/// receiver and the sender's term (paper 5.1); a pre-vote request and its grant
/// carry the term the candidate would like to have.
namespace muster::raft {

struct vote_request {
  log_position last;
  /// A pre-vote asks without raising terms (thesis 9.6).
  bool pre = false;
  /// The leader itself asked for this election (thesis 3.10), so that it is not
  /// put off because there is a leader.
  bool forced = false;
  /// The newest terms of the candidate's log, in order, each with its first
  /// entry: voters compare them to what they know to be committed. Nodes of the
  /// first version send none.
  std::vector<term_run> terms{};
};

struct vote_reply {
  bool granted = false;
  bool pre = false;
};

struct append_request {
  log_position previous;
  std::vector<entry> entries;
  log_index commit;
};

struct append_reply {
  bool accepted = false;
  /// Accepted: the log is durable and equal to the leader's up to here.
  /// Refused: the `previous.index` that did not fit.
  log_index index;
  /// Refused: the newest position of this log that may still fit.
  log_position hint;
  /// The sender accepts nothing that contradicts what it knows to be committed.
  /// Nodes of the first version do not look.
  bool compares = true;
};

/// Keeps leadership, tells of commits, and asks whether it is still leadership
/// (thesis 6.4).
struct heartbeat {
  /// Not beyond what the receiver is known to have.
  log_index commit;
  /// 0 if no read waits. A known leader's heartbeat that advances the commit
  /// index then needs no reply.
  std::uint64_t read_round = 0;
  /// For who wants to begin anew, and only one at a time: all that is committed,
  /// if a majority has that without the receiver and was heard of lately; else 0.
  /// The entry there is of the leader's term.
  log_index spare{};
  /// So many voters that majority has.
  std::uint64_t holders = 0;
  /// Nobody but the sender votes in its group.
  bool sole = false;
  /// The leader's own commit index, by which the receiver measures its lag.
  log_index leader_commit{};
};

struct heartbeat_reply {
  std::uint64_t read_round = 0;
  /// The sender would like to forget its log and learn it anew.
  bool wants_anew = false;
  /// It did so: it lacks what the heartbeat took for its own.
  bool has_less = false;
};

/// Start an election at once (thesis 3.10).
struct timeout_now {};

struct message {
  node_id from;
  node_id to;
  term_id term;
  std::variant<vote_request, vote_reply, append_request, append_reply,
               heartbeat, heartbeat_reply, timeout_now>
      body;
};

} // namespace muster::raft
