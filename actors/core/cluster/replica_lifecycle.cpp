#include "actors/core/cluster/replica_lifecycle.hpp"

#include <algorithm>
#include <utility>

#include "actors/core/raft/fsm.hpp"

namespace muster::cluster {

namespace {

/// Partition 0 is on every node and has no stand-in.
constexpr partition_id meta{0};

/// The retry delay after a failure.
constexpr milliseconds again_after{500};

std::string group_name(partition_id p) {
  return "partition " + std::to_string(p.value);
}

bool was_never_stored(const raft::stored_group& found) {
  return found.last == log_index{} && found.state == raft::hard_state{}
         && found.floor == raft::log_position{};
}

void earlier(std::optional<steady_time>& at, steady_time other) {
  at = at ? std::min(*at, other) : other;
}

} // namespace

replica_lifecycle::replica_lifecycle(const settings& s)
    : settings_(s), groups_(s.partitions + 1) {
  for (std::size_t p = 0; p < groups_.size(); ++p) {
    groups_[p].at = s.in_cluster ? stage::unknown : stage::held;
    groups_[p].hidden = s.in_cluster && partition_id{p} != meta;
  }
}

replica_lifecycle::group* replica_lifecycle::find(partition_id p) {
  return p.value < groups_.size() ? &groups_[p.value] : nullptr;
}

bool replica_lifecycle::has_worker(partition_id p) const {
  const auto& all = needs_.state_workers;
  return !all.empty() && all[p.value % all.size()];
}

bool replica_lifecycle::may_run(partition_id p) const {
  return stores_work_ && needs_.log_writer && has_worker(p)
         && needs_.peer_sender && needs_.is_first_voter.has_value();
}

void replica_lifecycle::ask(group& g, replica_order o) {
  g.asked = o.todo;
  out_.orders.push_back(o);
}

/// Logs each reason only once.
void replica_lifecycle::complain(group& g, const std::string& text,
                                 const error& why) {
  if (std::exchange(g.trouble, why.message) != why.message)
    remark(weight::warning, text + ": " + why.message);
}

// -- the node -----------------------------------------------------------------

void replica_lifecycle::set_needs(replica_needs needs, steady_time now) {
  needs_ = std::move(needs);
  advance_all(now);
}

/// Partitions that other nodes serve for this one stay usable.
void replica_lifecycle::stores_stopped() {
  stores_work_ = false;
  stores_stopped_once_ = true;
  for (auto& g : groups_)
    if (!g.hidden)
      g.usable = false;
}

void replica_lifecycle::stores_recovered(steady_time now) {
  stores_work_ = true;
  advance_all(now);
}

void replica_lifecycle::tick(steady_time now) {
  for (std::size_t p = 0; p < groups_.size(); ++p)
    if (const auto at = groups_[p].next_poll_at; at && *at <= now)
      advance_partition(partition_id{p}, now);
}

std::optional<steady_time> replica_lifecycle::next_poll_time() const {
  std::optional<steady_time> next;
  for (const auto& g : groups_)
    if (g.next_poll_at)
      earlier(next, *g.next_poll_at);
  return next;
}

replica_lifecycle::output replica_lifecycle::take_output() {
  const bool all = stores_work_ && std::ranges::all_of(groups_, &group::usable);
  if (std::exchange(reported_usable_, all) != all)
    out_.all_usable = all;
  return std::exchange(out_, {});
}

// -- next steps ---------------------------------------------------------------

void replica_lifecycle::advance_all(steady_time now) {
  for (std::size_t p = 0; p < groups_.size(); ++p)
    advance_partition(partition_id{p}, now);
}

/// Issues the orders that are possible now for one partition. Call it after
/// every state change.
void replica_lifecycle::advance_partition(partition_id p, steady_time now) {
  auto& g = groups_[p.value];
  g.next_poll_at.reset();
  if (g.at == stage::fresh && needs_.is_first_voter.value_or(false)) {
    g.at = stage::held;
    g.bound = true;
  }
  if (g.at == stage::held && !g.runs)
    start(p, g, now);
  if (g.asked)
    return;
  if (now < g.next_order_at) {
    earlier(g.next_poll_at, g.next_order_at);
    return;
  }
  switch (g.at) {
  case stage::unknown:
    if (may_run(p))
      ask(g, {what::load_log, p});
    return;
  case stage::fresh:
    return;
  case stage::binding:
    if (needs_.log_writer)
      ask(g, {what::forget_log, p, g.floor});
    return;
  case stage::held:
    advance_held(p, g);
    return;
  case stage::leaving:
    advance_leaving(p, g, now);
    return;
  case stage::gone:
  case stage::coming:
    advance_gone(p, g, now);
    return;
  }
}

/// Waits for the previous replica's pending response, because that replica may
/// have promised to stop.
void replica_lifecycle::start(partition_id p, group& g, steady_time now) {
  if (!may_run(p) || g.asked == what::ask_to_leave
      || g.asked == what::ask_to_rebuild)
    return;
  if (now < g.start_at) {
    earlier(g.next_poll_at, g.start_at);
    return;
  }
  g.runs = true;
  g.stop_orders_sent = 0;
  g.delay.started(now);
  emit_order(what::start_replica, p);
}

/// A replica that must be rebuilt leaves once it is no longer read.
void replica_lifecycle::advance_held(partition_id p, group& g) {
  if (g.removal && g.runs)
    ask(g, {what::ask_to_leave, p, *g.removal});
  else if (g.rebuild == rebuilding::wanted && !g.hidden)
    ask(g, {what::hide_tables, p, {}, true});
  else if (g.rebuild == rebuilding::wanted && g.runs)
    ask(g, {what::ask_to_rebuild, p});
  else if (p == meta && g.hidden && g.caught_up)
    ask(g, {what::show_tables, p});
}

/// Readers move away first. Then callers that still wait for the replica get a
/// response, the replica ends, and its log is deleted.
void replica_lifecycle::advance_leaving(partition_id p, group& g,
                                        steady_time now) {
  const bool disowned = g.rebuild != rebuilding::no;
  if (!g.hidden) {
    ask(g, {what::hide_tables, p, {}, disowned});
    return;
  }
  if (!g.runs) {
    if (needs_.log_writer)
      ask(g, {what::forget_log, p, g.floor, disowned});
    return;
  }
  if (g.stop_orders_sent == 0) {
    ++g.stop_orders_sent;
    emit_order(what::answer_at_once, p);
    // Without its own partition 0 the node serves no one, so keep this short.
    g.next_order_at =
        now + (p == meta ? backoff::first : settings_.answer_wait);
    earlier(g.next_poll_at, g.next_order_at);
  } else if (g.stop_orders_sent == 1) {
    ++g.stop_orders_sent;
    emit_order(what::end_replica, p);
  }
}

/// Delete the tables before a log starts. Otherwise a crash could leave tables
/// that the log knows nothing about.
void replica_lifecycle::advance_gone(partition_id p, group& g,
                                     steady_time now) {
  if (g.has_tables) {
    if (stores_work_ && has_worker(p))
      ask(g, {what::forget_tables, p});
  } else if (g.at == stage::coming && stores_work_ && needs_.log_writer) {
    ask(g, {what::begin_log, p});
  }
  if (g.at != stage::gone || g.rebuild == rebuilding::no)
    return;
  if (now < g.contact_deadline)
    earlier(g.next_poll_at, g.contact_deadline);
  else
    g.rebuild = rebuilding::no;
}

// -- events -------------------------------------------------------------------

void replica_lifecycle::caught_up(partition_id p, steady_time now) {
  auto* g = find(p);
  if (!g || !g->runs || g->at != stage::held
      || g->rebuild == rebuilding::wanted)
    return;
  g->caught_up = true;
  const bool has_stand_in = p != meta && settings_.in_cluster;
  if (has_stand_in) {
    // The stand-in decides when the local tables can be used.
    g->offered = true;
    g->hidden = false;
    emit_order(what::offer_tables, p);
  }
  if (!g->hidden) {
    g->usable = g->usable || !has_stand_in || stores_stopped_once_;
    rebuilt(p, *g);
  }
  advance_partition(p, now);
}

void replica_lifecycle::rebuilt(partition_id p, group& g) {
  if (std::exchange(g.rebuild, rebuilding::no) != rebuilding::no)
    remark(weight::notice,
           group_name(p) + ": the replica on this node has been rebuilt");
}

void replica_lifecycle::on_proxy_ready(partition_id p) {
  // The local tables are unusable until their replica is back.
  if (auto* g = find(p); g && (g->hidden || stores_work_))
    g->usable = true;
}

void replica_lifecycle::called(partition_id p,
                               const std::vector<raft::message>& messages,
                               steady_time now) {
  auto* g = find(p);
  if (!g || g->at != stage::gone || !stores_work_
      || !std::ranges::any_of(messages, [&](const raft::message& each) {
           return raft::fsm::calls_back(each, g->floor);
         }))
    return;
  remark(weight::notice, group_name(p) + ": creating a replica on this node");
  g->at = stage::coming;
  advance_partition(p, now);
}

void replica_lifecycle::removed(partition_id p,
                                const raft::log_position& permit,
                                steady_time now) {
  auto* g = find(p);
  if (!g)
    return;
  switch (g->at) {
  case stage::fresh:
    g->at = stage::binding;
    g->floor = permit;
    break;
  case stage::held:
  case stage::leaving:
    g->removal = std::max(g->removal, std::optional{permit});
    break;
  case stage::gone:
    // A permit older than the floor belongs to an earlier membership.
    if (g->floor <= permit)
      g->rebuild = rebuilding::no;
    break;
  default:
    return;
  }
  advance_partition(p, now);
}

void replica_lifecycle::differs(partition_id p, const std::string& reason,
                                steady_time now) {
  auto* g = find(p);
  if (!g)
    return;
  if (!settings_.in_cluster) {
    remark(weight::fault,
           group_name(p)
               + " cannot be rebuilt because no other node has a replica: "
               + reason);
    return;
  }
  if (g->at != stage::held || g->rebuild == rebuilding::wanted)
    return;
  remark(
      weight::fault,
      group_name(p)
          + ": this node stops reading from its replica until it is rebuilt: "
          + reason);
  g->rebuild = rebuilding::wanted;
  g->offered = g->caught_up = false;
  g->trouble.clear();
  advance_partition(p, now);
}

void replica_lifecycle::ended(partition_id p, const std::string& reason,
                              steady_time now) {
  auto* g = find(p);
  if (!g || !g->runs)
    return;
  g->runs = g->offered = g->caught_up = false;
  if (g->at == stage::held) {
    const auto wait = g->delay.died(now);
    g->start_at = now + wait;
    // A replica is expected to end when the stores stop.
    if (stores_work_)
      remark(weight::fault, "the replica of " + group_name(p) + " stopped ("
                                + reason + "); restarting it in "
                                + std::to_string(wait.count()) + " ms");
  }
  advance_partition(p, now);
}

// -- responses to orders ------------------------------------------------------

void replica_lifecycle::loaded(partition_id p, const raft::stored_group& found,
                               steady_time now) {
  auto* g = find(p);
  if (!g || g->asked != what::load_log)
    return;
  g->asked.reset();
  g->floor = found.floor;
  g->bound = !was_never_stored(found);
  g->at = found.given_up ? stage::gone : g->bound ? stage::held : stage::fresh;
  advance_partition(p, now);
}

void replica_lifecycle::on_rebuild_accepted(partition_id p,
                                            const raft::log_position& floor,
                                            steady_time now) {
  auto* g = find(p);
  if (!g || g->asked != what::ask_to_rebuild)
    return;
  g->asked.reset();
  remark(
      weight::warning,
      group_name(p)
          + ": deleted the replica on this node to rebuild it from the leader");
  g->rebuild = rebuilding::begun;
  leave(*g, floor);
  advance_partition(p, now);
}

void replica_lifecycle::leave(group& g, const raft::log_position& floor) {
  g.at = stage::leaving;
  g.floor = floor;
  g.offered = g.caught_up = false;
  g.next_order_at = {};
}

void replica_lifecycle::hidden(partition_id p, group& g) {
  g.hidden = true;
  g.offered = false;
  g.usable = p != meta;
}

/// If the group has removed this node meanwhile, there is nothing left to
/// rebuild.
void replica_lifecycle::forgotten(group& g, steady_time now) {
  g.at = stage::gone;
  g.bound = g.has_tables = true;
  if (g.removal && g.floor <= *g.removal)
    g.rebuild = rebuilding::no;
  g.removal.reset();
  g.contact_deadline = now + contact_timeout;
}

void replica_lifecycle::done(const replica_order& order, steady_time now) {
  const auto p = order.partition;
  auto* g = find(p);
  if (!g || g->asked != order.todo)
    return;
  g->asked.reset();
  g->trouble.clear();
  switch (order.todo) {
  case what::hide_tables:
    hidden(p, *g);
    break;
  case what::show_tables:
    g->hidden = false;
    g->usable = true;
    rebuilt(p, *g);
    break;
  case what::ask_to_leave:
    remark(weight::notice,
           "the replica of " + group_name(p) + " was removed from this node");
    leave(*g, order.floor);
    break;
  case what::forget_log:
    forgotten(*g, now);
    break;
  case what::forget_tables:
    g->has_tables = false;
    break;
  case what::begin_log:
    g->at = stage::held;
    g->start_at = {};
    break;
  default:
    break;
  }
  advance_partition(p, now);
}

void replica_lifecycle::failed(const replica_order& order, const error& why,
                               steady_time now) {
  const auto p = order.partition;
  auto* g = find(p);
  if (!g || g->asked != order.todo)
    return;
  g->asked.reset();
  g->next_order_at = now + again_after;
  switch (order.todo) {
  case what::ask_to_leave:
    // The removal is reported again if it still applies.
    g->removal.reset();
    remark(weight::notice,
           "the replica of " + group_name(p)
               + " cannot be removed from this node yet: " + why.message);
    break;
  case what::ask_to_rebuild:
    complain(*g, group_name(p) + " cannot be rebuilt yet", why);
    break;
  case what::forget_log:
    complain(*g, "the log of " + group_name(p) + " cannot be deleted yet", why);
    break;
  case what::forget_tables:
    complain(*g, "the data of " + group_name(p) + " cannot be deleted yet",
             why);
    break;
  case what::begin_log:
    complain(*g, "a replica of " + group_name(p) + " cannot be created yet",
             why);
    break;
  default:
    break;
  }
  advance_partition(p, now);
}

bool replica_lifecycle::is_rebuilding(partition_id p) const {
  return groups_[p.value].rebuild != rebuilding::no;
}

} // namespace muster::cluster
