// What operators do to members: start them without the others, on their data or
// on an old copy of these, and bring them back. And members that learn
// everything again.
//
// What a majority acknowledged stays, once the others know that it is
// committed: a candidate that lacks it is refused by who knows. So they have
// the time to hear of it before a member comes back, and nobody crashes until
// that one is a member again. What is not modelled is a copy that comes back as
// a member without more ado: it has forgotten what it acknowledged, so no rule
// for votes helps. Keeping it out is the business of the node (its data
// directory, its cluster).
#include <algorithm>
#include <string>

#include "tests/sim/raft/world.hpp"

namespace muster::sim {

namespace {

/// More elections than a group gets through in a run, so that an entry made
/// alone is never taken for one of the group. If it were, only comparing the
/// tables could tell.
constexpr std::uint64_t terms_between = 1'000;
constexpr std::uint64_t settle_ms_max = 60'000;
constexpr std::uint64_t never = ~std::uint64_t{0};
/// How long a member tries to start over.
constexpr std::uint64_t aside_ms = 1'500;

} // namespace

// -- mistakes -----------------------------------------------------------------

void world::make_mistakes() {
  using enum mistake_state::phase;
  auto& m = mistake_;
  if (now_ > m.until + settle_ms_max && m.now != none)
    throw violation{m.now == back ? "who went astray does not become a member"
                                  : "the others do not come to an agreement"};
  if (m.now == none) {
    const auto id = chance_.pick(ids_);
    if (const auto& d = disks_.at(id); !d.busy() && chance_.chance(10'000))
      copies_[id] = d;
    if (chance_.chance(weather_.mistake))
      take_away();
  } else if (m.now == away && now_ >= m.until) {
    settle();
  } else if (m.now == settling) {
    if (others_agree())
      bring_back();
  } else if (m.now == back && are_back()) {
    m = {};
  }
}

/// A minority runs standalone for a while.
void world::take_away() {
  auto& m = mistake_;
  m.now = mistake_state::phase::away;
  m.until = now_ + chance_.between(500, 10'000);
  const auto count = chance_.between(1, (ids_.size() - 1) / 2);
  while (m.who.size() < count)
    m.who.insert(chance_.pick(ids_));
  m.goal = checker_.committed();
  for (const auto id : m.who) {
    auto& n = nodes_.at(id);
    if (n.core || n.gone)
      crash(n);
    n.down_until = never;
    // The others can still commit the rest of its log.
    m.goal = std::max(m.goal, disks_.at(id).load().last);
  }
  ++report_.mistakes;
}

/// As a server does that knows of nobody else: it commits what is in its log,
/// and more. Stopped cleanly, it leaves tables and no log, and itself as only
/// voter; then its term may also be one in which the others go on.
void world::stand_alone(node_id id, term_id term) {
  auto& d = disks_.at(id);
  const auto is_copy = copies_.contains(id) && chance_.chance(300'000);
  if (is_copy)
    d = copies_.at(id);
  if (d.given_up)
    return;
  d.finish_import();
  const auto flushed = chance_.chance(800'000);
  const auto cleanly = flushed && chance_.chance(500'000);
  if (cleanly && !is_copy && chance_.chance(500'000))
    term = d.state.term.next();
  d.state = {term, id};
  auto at = d.load().last;
  for (auto left = chance_.between(1, 60); left > 0; --left) {
    at = at.next();
    d.log.push_back(
        {term, at, raft::entry_kind::command,
         std::make_shared<const std::string>(std::to_string(++next_id_))});
  }
  if (!flushed)
    return;
  while (const auto* e = d.find(d.tables.applied.index.next()))
    d.tables.apply(*e);
  if (cleanly)
    d.compact({d.tables.applied, {{id}, {}, {}}});
}

/// The others have time to hear what is committed.
void world::settle() {
  mistake_.now = mistake_state::phase::settling;
  mistake_.until = now_;
  mend_links();
  for (auto& [id, n] : nodes_)
    if (!mistake_.who.contains(id))
      n.paused_until = n.down_until = 0;
}

/// And they have committed something meanwhile: else the others' logs may
/// follow from theirs.
bool world::others_agree() {
  if (checker_.committed() <= mistake_.goal) {
    auto* leader = some_leader();
    if (leader && leader->core->last().index <= mistake_.goal
        && take_command(*leader))
      drain(*leader);
    return false;
  }
  const node* one = nullptr;
  for (const auto& [id, n] : nodes_) {
    if (mistake_.who.contains(id))
      continue;
    if (!n.core || n.core->leader().value == 0
        || n.core->commit() != n.core->last().index
        || n.core->commit() < checker_.committed()
        || (one && n.tables.applied != one->tables.applied))
      return false;
    one = &n;
  }
  return true;
}

/// Alone, or when all are started at once and nobody leads yet.
void world::bring_back() {
  auto& m = mistake_;
  m.now = mistake_state::phase::back;
  m.until = now_;
  m.goal = checker_.committed();
  const auto all = chance_.chance(400'000);
  term_id newest;
  for (const auto& [_, d] : disks_)
    newest = std::max(newest, d.state.term);
  // Only now, since what they acknowledged before counts as long as their disks
  // have it.
  for (const auto id : m.who)
    stand_alone(id, term_id{newest.value + terms_between * id.value});
  for (auto& [id, n] : nodes_) {
    if (!m.who.contains(id) && !all)
      continue;
    if (n.core)
      stop_cleanly(n);
    n.down_until = now_ + chance_.between(0, 500);
  }
}

void world::stop_cleanly(node& n) {
  auto& d = disks_.at(n.id);
  d.finish(never);
  d.tables = n.tables;
  forget(n);
}

bool world::are_back() const {
  return std::ranges::all_of(mistake_.who, [this](node_id id) {
    const auto& n = nodes_.at(id);
    return n.core && !n.core->is_diverged() && n.core->is_in_touch()
           && n.tables.applied.index >= mistake_.goal;
  });
}

void world::end_mistake() {
  if (mistake_.now == mistake_state::phase::away)
    mistake_.until = now_;
  while (mistake_.now != mistake_state::phase::none) {
    make_mistakes();
    step();
  }
}

// -- starting over ------------------------------------------------------------

/// Somebody found out that its tables are not those of the others.
void world::ask_for_log_reset(node& n) {
  if (now_ >= n.aside_until)
    n.aside_until = now_ + aside_ms;
}

bool world::stands_aside(const node& n, const letter& l) const {
  const auto* m = std::get_if<raft::message>(&l);
  return now_ < n.aside_until && m && n.core->is_spared()
         && std::holds_alternative<raft::append_request>(m->body);
}

void world::reset_log_if_due(node& n) {
  n.core->request_log_reset(now_ < n.aside_until);
  if (!n.core->is_diverged() && now_ >= n.aside_until)
    return;
  const auto floor = n.core->may_reset_log();
  if (!floor)
    return;
  n.aside_until = 0;
  ++report_.rebuilt;
  forget_replica(n, *floor);
}

} // namespace muster::sim
