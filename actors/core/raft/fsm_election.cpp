// Elections: terms, votes, pre-votes (paper 5.2, 5.4.1; thesis 3.10, 4.2.3,
// 9.6).
#include <algorithm>
#include <utility>

#include "actors/core/raft/fsm.hpp"
#include "actors/core/raft/members.hpp"

namespace muster::raft {

namespace {

/// What a candidate tells of its log: enough for all elections between two
/// commits of a group that is not in trouble for hours.
constexpr std::size_t reported_terms_max = 32;

/// How many election timeouts an unfit member leaves to the others.
constexpr int unfit_waits = 2;

} // namespace

void fsm::become_follower(term_id term, node_id leader) {
  if (term > state_.term)
    set_state(term, {});
  role_ = follower_state{leader};
  election_due_ = now_ + random_wait();
  out_.became = role::follower;
}

void fsm::campaign(bool pre, bool forced) {
  role_ = candidate_state{pre, {}, {}};
  election_due_ = now_ + random_wait();
  out_.became = role::candidate;
  if (!pre)
    set_state(state_.term.next(), settings_.self);
  const vote_request ask{log_.last(), pre, forced,
                         log_.newest_terms(reported_terms_max)};
  for (const auto node : everybody(members())) {
    if (node == settings_.self || !is_voter(members(), node))
      continue;
    if (!pre) {
      send_when_durable(node, ask);
      continue;
    }
    send(node, ask);
    out_.messages.back().term = state_.term.next();
  }
  if (!pre)
    return; // the own vote counts once it is durable
  std::get<candidate_state>(role_).granted.insert(settings_.self);
  count_votes();
}

void fsm::count_votes() {
  const auto& c = std::get<candidate_state>(role_);
  if (majority(members(), [&](node_id n) { return c.granted.contains(n); })) {
    if (c.pre)
      campaign(false, false);
    else
      become_leader();
  } else if (!majority(members(),
                       [&](node_id n) { return !c.refused.contains(n); })) {
    become_follower(state_.term, {});
  }
}

bool fsm::hears_leader() const {
  if (leading())
    return true;
  return leader().value != 0 && now_ - heard_leader_ < settings_.election_after;
}

/// False if the message ends here.
bool fsm::meet_newer_term(const message& m) {
  if (const auto* v = std::get_if<vote_request>(&m.body)) {
    if (v->pre) {
      on(m, *v);
      return false;
    }
    // Whoever was cut off, or removed, does not disturb a group that has a
    // leader (thesis 4.2.3).
    if (!v->forced && hears_leader())
      return false;
  }
  if (const auto* r = std::get_if<vote_reply>(&m.body);
      r && r->pre && r->granted) {
    on(m, *r);
    return false;
  }
  const auto leads = std::holds_alternative<append_request>(m.body)
                     || std::holds_alternative<heartbeat>(m.body);
  become_follower(m.term, leads ? m.from : node_id{});
  return true;
}

void fsm::meet_older_term(const message& m) {
  // A leader of an older term learns that it is none; a candidate likewise.
  if (const auto* a = std::get_if<append_request>(&m.body))
    send(m.from, append_reply{false, a->previous.index, log_.start()});
  else if (std::holds_alternative<heartbeat>(m.body))
    send(m.from, heartbeat_reply{});
  else if (const auto* v = std::get_if<vote_request>(&m.body))
    send(m.from, vote_reply{false, v->pre});
}

void fsm::on(const message& m, const vote_request& v) {
  const auto up_to_date = vouched() <= v.last && !lacks_committed(v);
  if (v.pre) {
    const auto granted = up_to_date && m.term > state_.term && !hears_leader();
    send(m.from, vote_reply{granted, true});
    if (granted)
      out_.messages.back().term = m.term;
    if (granted)
      give_way(m.from, v);
    else if (hears_leader() && settings_.election_stagger > milliseconds{0})
      refused_pre_vote_ = {m, now_};
    return;
  }
  const auto free = state_.vote.value == 0 || state_.vote == m.from;
  if (!up_to_date || !free || leading()) {
    send(m.from, vote_reply{false, false});
    return;
  }
  if (state_.vote != m.from)
    set_state(state_.term, m.from);
  // Gives the candidate time to win.
  election_due_ = now_ + random_wait();
  send_when_durable(m.from, vote_reply{true, false});
}

void fsm::on(const message& m, const vote_reply& v) {
  auto* c = std::get_if<candidate_state>(&role_);
  if (!c || c->pre != v.pre
      || (v.pre && v.granted && m.term != state_.term.next()))
    return;
  (v.granted ? c->granted : c->refused).insert(m.from);
  // The sender may grant it in a moment, when it has noticed the failure too.
  if (v.pre && now_ < in_order_until_ && election_round().count() > 0)
    c->refused.clear();
  count_votes();
}

/// Who wants to begin anew leads only if nobody else does.
void fsm::on(const message&, const timeout_now&) {
  if (!leading() && may_lead() && !wants_reset_ && !is_unfit_)
    campaign(false, true);
}

// -- elections in a fixed order -----------------------------------------------

std::uint64_t fsm::place_in_order(node_id voter) const {
  const auto& voters = members().voters;
  const auto before = static_cast<std::uint64_t>(
      std::ranges::count_if(voters, [voter](node_id n) { return n < voter; }));
  return (before + settings_.election_rotation)
         % std::max<std::uint64_t>(voters.size(), 1);
}

/// How long this member leaves to the survivors that come before it.
milliseconds fsm::turn_after(node_id failed) const {
  const auto own = place_in_order(settings_.self);
  return settings_.election_stagger
         * std::ranges::count_if(members().voters, [&](node_id n) {
             return n != failed && place_in_order(n) < own;
           });
}

/// The time in which every voter has had one turn.
milliseconds fsm::election_round() const {
  return settings_.election_stagger * std::ssize(members().voters);
}

/// How long this member waits for the next message of its leader.
milliseconds fsm::wait_for(node_id leader) {
  return settings_.election_stagger > milliseconds{0}
             ? settings_.election_after + turn_after(leader)
             : random_wait();
}

void fsm::connection_closed(node_id node) {
  stop_relying_on(node);
  if (leading() || node.value == 0 || leader() != node)
    return;
  leave(node);
  in_order_until_ = now_ + settings_.election_after;
  election_due_ = std::min(election_due_, now_ + turn_after(node));
  stand_when_due();
}

void fsm::stand_when_due() {
  repeat_refused_pre_vote();
  const auto due =
      election_due_ + (is_unfit_ ? unfit_waits : 0) * settings_.election_after;
  if (now_ < due || !may_lead())
    return;
  if (leader().value != 0)
    in_order_until_ = now_ + settings_.election_after;
  campaign(!is_sole_voter(), false);
  // The others may not have noticed the failure yet, so ask again soon.
  if (const auto* c = std::get_if<candidate_state>(&role_);
      c && c->pre && now_ < in_order_until_ && election_round().count() > 0)
    election_due_ = now_ + election_round();
}

/// The first member to notice a failure asks a moment before the others have.
/// To the candidate, the second response is like that to a duplicated request.
void fsm::repeat_refused_pre_vote() {
  if (!refused_pre_vote_ || hears_leader())
    return;
  const auto refused = *std::exchange(refused_pre_vote_, std::nullopt);
  if (now_ - refused.received <= election_round())
    step(refused.request);
}

/// Avoids a split vote with a candidate whose pre-vote this member has granted.
/// Of two that have asked each other, only the one with the better claim goes on.
void fsm::give_way(node_id candidate, const vote_request& request) {
  if (election_round().count() == 0)
    return;
  if (const auto* c = std::get_if<candidate_state>(&role_)) {
    const bool has_better_claim =
        log_.last() < request.last
        || place_in_order(candidate) < place_in_order(settings_.self);
    if (!c->pre || !has_better_claim || now_ >= in_order_until_)
      return;
    role_ = follower_state{};
    out_.became = role::follower;
    election_due_ = now_;
  }
  election_due_ = std::max(election_due_, now_ + settings_.election_stagger)
                  + settings_.election_stagger;
}

} // namespace muster::raft
