// Handles diverged logs. A log can diverge when its node was started standalone
// on its data, or on a copy of it. Such a log must never win against what a
// majority has committed (paper 5.4.3: every leader has all committed entries).
#include <algorithm>

#include "actors/core/raft/fsm.hpp"
#include "actors/core/raft/members.hpp"

namespace muster::raft {

namespace {

/// How many election timeouts a majority must continue without this member
/// before the member considers itself diverged. A leader without a majority
/// steps down after two.
constexpr int sure_after_waits = 4;

bool leads(const message& m) {
  return std::holds_alternative<append_request>(m.body)
         || std::holds_alternative<heartbeat>(m.body);
}

} // namespace

// -- what is committed here ---------------------------------------------------

/// Every legitimate winner has all committed entries, so this check never costs
/// an election. Terms that the candidate does not report, or not that far back,
/// cannot be judged. If this node is the only voter, no other node can win.
bool fsm::lacks_committed(const vote_request& v) const {
  if (commit_ > log_index{} && is_alone())
    return true;
  if (v.last.index < commit_)
    return true;
  const auto after =
      std::ranges::upper_bound(v.terms, commit_, {}, &term_run::first);
  return after != v.terms.begin()
         && std::prev(after)->term != log_.term_at(commit_);
}

bool fsm::contradicts(const log_position& theirs) const {
  // Terms never decrease along a log.
  if (theirs.index > commit_)
    return theirs.term < log_.term_at(commit_);
  const auto own = log_.term_at(theirs.index);
  return own ? *own != theirs.term : theirs.term > log_.start().term;
}

bool fsm::contradicts(const append_request& a) const {
  return contradicts(a.previous)
         || std::ranges::any_of(a.entries, [this](const entry& e) {
              return e.index <= commit_
                     && contradicts(log_position{e.term, e.index});
            });
}

/// A server that is started standalone makes itself the only voter of all
/// groups and forgets the earlier terms. Nothing else distinguishes its
/// snapshot from one of ours, unless it has shown that it knows our committed
/// entries.
bool fsm::is_doubtful(const snapshot_meta& meta, node_id from) {
  const bool is_odd = !agrees(from) && commit_ > log_index{}
                      && meta.last.index > commit_
                      && meta.members.voters.size() == 1
                      && members_at(commit_).voters.size() > 1;
  if (!is_odd || trusts_sole_voter_) {
    doubts_since_.reset();
    return false;
  }
  if (!doubts_since_)
    doubts_since_ = now_;
  return now_ - *doubts_since_ < settings_.doubts_for;
}

// -- leaders that are not followed --------------------------------------------

/// A leader that claims to be the only voter, while we know of other voters,
/// may have diverged. If we followed it before it has our committed entries, it
/// would keep the others from electing a leader and receive their clients'
/// writes.
void fsm::doubt(node_id leader, const heartbeat& h) {
  doubted_.reset();
  if (!h.sole || trusts_sole_voter_ || agrees(leader) || h.commit >= commit_
      || members_at(commit_).voters.size() <= 1)
    return;
  doubted_ = {leader, state_.term};
  leave(leader);
}

bool fsm::is_doubted(node_id leader) const {
  return doubted_ == std::pair{leader, state_.term};
}

/// Whether this node is the only voter in the committed configuration. Below
/// the floor, that configuration may be long outdated.
bool fsm::is_alone() const {
  return is_sole_voter() && members_at(commit_) == members()
         && log_.last() >= floor_;
}

/// Whether this leader has contradicted our committed entries, and it is too
/// early to accept that.
bool fsm::is_contrary(node_id leader, term_id term) const {
  return stranger_ && stranger_->contradicts && stranger_->who == leader
         && stranger_->term == term
         && (!doubts_since_ || now_ - *doubts_since_ < settings_.doubts_for);
}

/// Whether the message is from a leader that this member neither follows nor
/// disrupts, for one of these reasons:
/// - It contradicted our committed entries. If a majority sees the same, it
///   elects another leader; otherwise this member is the one that is wrong.
/// - Its term is older than that of the entries committed here before the
///   start. A stale leader soon loses its followers. If it does not, a majority
///   never knew of that term.
/// - This node is the only voter, so no other node can lead.
bool fsm::is_strange(const message& m) const {
  if (!leads(m))
    return false;
  if (is_contrary(m.from, m.term))
    return true;
  if (commit_ == log_index{})
    return false;
  return is_alone()
         || (!in_touch_ && !leading() && m.term < log_.term_at(commit_));
}

void fsm::watch(const message& m) {
  const auto wait = settings_.election_after;
  if (!stranger_ || now_ - stranger_->heard >= wait)
    stranger_ = stranger{m.from, m.term, false, now_, now_};
  if (stranger_->who != m.from || stranger_->term != m.term)
    stranger_ = stranger{m.from, m.term, false, stranger_->since, now_};
  stranger_->heard = now_;
  if (const auto* h = std::get_if<heartbeat>(&m.body))
    stranger_->sole = h->sole && members_at(commit_).voters.size() > 1;
  // That leader has no majority, so the others may need this member to elect
  // one.
  if (stranger_->sole) {
    stranger_->since = now_;
    return;
  }
  hear_spare(m);
  if (!stranger_->contradicts) {
    if (m.term > state_.term)
      become_follower(m.term, {});
    election_due_ = now_ + std::max(random_wait(), settings_.alone_after);
  }
  if (now_ - stranger_->since >= sure_after_waits * wait)
    set_diverged(true);
  // Reply in the leader's own term, so as not to disrupt it.
  if (diverged_ && std::holds_alternative<heartbeat>(m.body)) {
    send(m.from, heartbeat_reply{0, true, false});
    out_.messages.back().term = m.term;
  }
}

/// Stops following a leader that contradicts our committed entries.
void fsm::leave_strange(node_id leader) {
  const bool goes_on =
      stranger_ && now_ - stranger_->heard < settings_.election_after;
  stranger_ = stranger{leader, state_.term, true,
                       goes_on ? stranger_->since : now_, now_};
  leave(leader);
}

void fsm::leave(node_id leader) {
  if (auto* f = std::get_if<follower_state>(&role_);
      f && leader.value != 0 && f->leader == leader) {
    f->leader = {};
    out_.became = role::follower;
  }
}

/// Called when a leader has our committed entries, or this member leads.
void fsm::agree() {
  in_touch_ = true;
  agreed_leader_ = leader();
  agreed_term_ = state_.term;
  stranger_.reset();
  doubted_.reset();
  doubts_since_.reset();
  set_diverged(false);
}

void fsm::set_diverged(bool now) {
  if (diverged_ == now)
    return;
  diverged_ = now;
  out_.diverged = now;
  if (now && leading())
    become_follower(state_.term, {});
}

// -- rebuilding ---------------------------------------------------------------

void fsm::hear_spare(const message& m) {
  const auto* h = std::get_if<heartbeat>(&m.body);
  if (h && h->holders > 0)
    spare_ = spare_word{{m.term, h->spare}, h->holders, now_};
}

/// Returns null if the others can do without this replica's data.
const char* fsm::why_needed() const {
  if (!spare_ || now_ - spare_->heard >= settings_.election_after)
    return "no leader has confirmed that others have all committed entries";
  // A sole voter is not a majority of the voters known here.
  if (2 * spare_->holders <= members_at(commit_).voters.size())
    return "too few other replicas have all committed entries";
  return nullptr;
}

result<log_position> fsm::may_reset_log() const {
  if (leading())
    return fail(errc::failed_precondition, "this node leads the group");
  if (const auto* why = why_needed())
    return fail(errc::unavailable, why);
  if (!diverged_ && spare_->upto < log_.last())
    return fail(errc::unavailable, "other replicas are still catching up");
  return spare_->upto;
}

} // namespace muster::raft
