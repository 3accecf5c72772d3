// A follower takes what its leader says (paper 5.3, figure 2).
#include <algorithm>

#include "actors/core/base/invariant.hpp"
#include "actors/core/raft/fsm.hpp"
#include "actors/core/raft/members.hpp"

namespace muster::raft {

namespace {

/// Whether a leader of that term could have sent this; the wire is not trusted
/// to the letter.
bool is_well_formed(const append_request& a, term_id term) {
  auto before = a.previous;
  for (const auto& e : a.entries) {
    if (e.index != before.index.next() || e.term < before.term || e.term > term
        || !e.payload)
      return false;
    if (e.kind == entry_kind::configuration
        && !decode_configuration(*e.payload))
      return false;
    before = {e.term, e.index};
  }
  return true;
}

} // namespace

/// Precondition: this node does not lead.
void fsm::follow(node_id leader) {
  if (auto* f = std::get_if<follower_state>(&role_); !f)
    become_follower(state_.term, leader);
  else if (f->leader != leader) {
    f->leader = leader;
    out_.became = role::follower;
  }
  heard_leader_ = now_;
  election_due_ = now_ + wait_for(leader);
}

void fsm::take(const std::vector<entry>& entries) {
  for (const auto& e : entries) {
    if (log_.has({e.term, e.index}))
      continue;
    if (e.index <= log_.last().index)
      truncate(e.index);
    append(e);
  }
}

void fsm::on(const message& m, const append_request& a) {
  if (leading() || !is_well_formed(a, m.term))
    return;
  leader_commit_ = a.commit;
  if (contradicts(a)) {
    leave_strange(m.from);
    return;
  }
  const auto end = log_index{a.previous.index.value + a.entries.size()};
  const auto lacks = a.previous.index >= commit_ && !log_.has(a.previous);
  // Short of what is committed here nothing changes, so nothing needs a leader.
  if (!is_doubted(m.from) || (!lacks && end >= commit_))
    follow(m.from);
  if (lacks) {
    send(m.from, append_reply{false, a.previous.index,
                              log_.newest_not_above(a.previous)});
    return;
  }
  // What is committed here is skipped.
  const auto known =
      std::min(a.entries.size(),
               static_cast<std::size_t>(
                   commit_.value - std::min(commit_, a.previous.index).value));
  take({a.entries.begin() + static_cast<std::ptrdiff_t>(known),
        a.entries.end()});
  if (end >= commit_)
    agree();
  set_commit(std::min(a.commit, end));
  const append_reply accepted{true, end, {}};
  if (end <= durable_ && durable_state_ == state_)
    send(m.from, accepted);
  else
    send_when_durable(m.from, accepted);
}

void fsm::on(const message& m, const heartbeat& h) {
  if (leading())
    return;
  const bool was_following = leader() == m.from;
  leader_commit_ = h.leader_commit;
  doubt(m.from, h);
  if (!is_doubted(m.from))
    follow(m.from);
  // Not beyond what this node acknowledged to this leader, unless it has
  // forgotten that.
  const auto has_less = h.commit > log_.last().index;
  if (h.commit >= commit_)
    agree();
  const auto known_commit = commit_;
  set_commit(h.commit);
  hear_spare(m);
  // The leader announces a commit because it has just heard from this member.
  if (was_following && commit_ > known_commit && h.read_round == 0
      && !wants_reset_ && !has_less)
    return;
  send(m.from, heartbeat_reply{h.read_round, wants_reset_, has_less});
}

} // namespace muster::raft
