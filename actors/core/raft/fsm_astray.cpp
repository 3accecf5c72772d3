// A log may have gone another way: its node was started alone on its data, or
// on a copy of them. That must never win against what a majority committed
// (paper 5.4.3: every leader has all committed entries).
#include <algorithm>

#include "actors/core/raft/fsm.hpp"
#include "actors/core/raft/members.hpp"

namespace muster::raft {

namespace {

/// So many election waits a majority has to go on without this member before it
/// takes itself for astray. A leader that has none gives up after two.
constexpr int sure_after_waits = 4;

bool leads(const message& m) {
  return std::holds_alternative<append_request>(m.body)
         || std::holds_alternative<heartbeat>(m.body);
}

} // namespace

// -- what is committed here ---------------------------------------------------

/// Whoever may win has every committed entry, so this costs no election. What
/// the candidate does not tell, or not that far back, cannot be judged. If
/// nobody else votes here, there is nobody else to win.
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
  // Terms do not fall along a log.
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

/// A server that is started alone makes itself the only voter of all groups,
/// and forgets the terms of before: nothing else tells its snapshot from one of
/// ours, unless it knew what is committed here.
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

/// The only voter of a group in which others vote as well, as far as known
/// here, may be astray. Followed before it has what is committed here, it would
/// keep the others from electing a leader, and be given their clients' writes.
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

/// Nobody else votes here, and that is committed. Below the floor that may have
/// been so long ago.
bool fsm::is_alone() const {
  return is_sole_voter() && members_at(commit_) == members()
         && log_.last() >= floor_;
}

/// What this leader said contradicts what is committed here, and that is not to
/// be put up with yet.
bool fsm::is_contrary(node_id leader, term_id term) const {
  return stranger_ && stranger_->contradicts && stranger_->who == leader
         && stranger_->term == term
         && (!doubts_since_ || now_ - *doubts_since_ < settings_.doubts_for);
}

/// Whether a leader speaks that this member does not follow, nor disturb:
/// * it contradicted what is committed here. If a majority sees it so, that
///   elects another one; if not, it is this member that is wrong;
/// * it leads in an older term than that of what was committed here before the
///   start. A leader of old soon finds nobody who follows it. If it does not, a
///   majority never knew of that term;
/// * nobody else votes here, so nobody else can lead.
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
  // No majority goes on there: the others may need this member to find a
  // leader.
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
    set_astray(true);
  // In its own term: it is not to be disturbed.
  if (astray_ && std::holds_alternative<heartbeat>(m.body)) {
    send(m.from, heartbeat_reply{0, true, false});
    out_.messages.back().term = m.term;
  }
}

/// This leader contradicts what is committed here.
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

/// A leader has what is committed here, or this member leads.
void fsm::agree() {
  in_touch_ = true;
  agreed_leader_ = leader();
  agreed_term_ = state_.term;
  stranger_.reset();
  doubted_.reset();
  doubts_since_.reset();
  set_astray(false);
}

void fsm::set_astray(bool now) {
  if (astray_ == now)
    return;
  astray_ = now;
  out_.astray = now;
  if (now && leading())
    become_follower(state_.term, {});
}

// -- beginning anew -----------------------------------------------------------

void fsm::hear_spare(const message& m) {
  const auto* h = std::get_if<heartbeat>(&m.body);
  if (h && h->holders > 0)
    spare_ = spare_word{{m.term, h->spare}, h->holders, now_};
}

/// Null if others can do without what is here.
const char* fsm::why_needed() const {
  if (!spare_ || now_ - spare_->heard >= settings_.election_after)
    return "no leader has confirmed that others have all committed entries";
  // A sole voter is no majority of those that are known here.
  if (2 * spare_->holders <= members_at(commit_).voters.size())
    return "too few other replicas have all committed entries";
  return nullptr;
}

result<log_position> fsm::may_begin_anew() const {
  if (leading())
    return fail(errc::failed_precondition, "this node leads the group");
  if (const auto* why = why_needed())
    return fail(errc::unavailable, why);
  if (!astray_ && spare_->upto < log_.last())
    return fail(errc::unavailable, "other replicas are still catching up");
  return spare_->upto;
}

} // namespace muster::raft
