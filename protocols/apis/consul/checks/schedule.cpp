#include "protocols/apis/consul/checks/schedule.hpp"

#include <algorithm>
#include <string_view>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/hash.hpp"
#include "actors/core/base/utf8.hpp"
#include "actors/core/catalog/check_notes.hpp"
#include "protocols/base/text/words.hpp"

namespace muster::consul::checks {

namespace {

using muster::catalog::check_ptr;
using muster::catalog::table_snapshot_ptr;
using muster::checks::outcome;
using muster::checks::verdict;

constexpr milliseconds repeat_after{1'000};
constexpr milliseconds output_every{300'000};
/// A deposed leader can confirm heartbeats until it notices its successor.
constexpr milliseconds takeover_grace{1'000};
/// Space in an output for the text that precedes the target's response.
constexpr std::size_t preface_max = 512;
constexpr std::string_view observers_preface = " (probed by ";

bool is_ttl(const pb::CheckRecord& check) {
  return check.type() == "ttl";
}

bool is_alias(const pb::CheckRecord& check) {
  return check.type() == "alias";
}

milliseconds interval_of(const pb::CheckRecord& check) {
  return std::max(span_of(check.probe().interval_ms()), milliseconds{1});
}

muster::checks::policy policy_of(const pb::CheckRecord& check) {
  const auto& probe = check.probe();
  return {.interval = interval_of(check),
          .successes_to_pass = probe.success_before_passing(),
          .failures_to_warn = probe.failures_before_warning(),
          .failures_to_fail = probe.failures_before_critical()};
}

bool runs_alike(const pb::CheckRecord& a, const pb::CheckRecord& b) {
  return a.create_index() == b.create_index() && a.type() == b.type()
         && a.service_id() == b.service_id()
         && a.probe().SerializeAsString() == b.probe().SerializeAsString();
}

bool shows_alike(const pb::CheckRecord& a, const pb::CheckRecord& b) {
  return a.status() == b.status() && a.output() == b.output()
         && a.service_id() == b.service_id();
}

std::string mirrored_host(const pb::CheckRecord& alias) {
  const auto& named = alias.probe().alias_host();
  return ascii::lower(named.empty() ? alias.host() : named);
}

finding mirror(const muster::catalog::table_snapshot& table_snapshot,
               const pb::CheckRecord& alias) {
  const auto name = mirrored_host(alias);
  const auto& service = alias.probe().alias_service();
  const auto on = table_snapshot.find_host(name);
  if (!service.empty() && !(on && on->services.contains(service)))
    return {critical, "Service " + service + " could not be found on node "
                          + alias.probe().alias_host()};
  if (!on)
    return {critical, "Node " + name + " could not be found"};
  const pb::CheckRecord* worst = nullptr;
  for (const auto& [id, one] : on->checks) {
    // Aliases of one service start as critical and would keep each other so.
    if (is_alias(*one) && one->service_id() == alias.service_id()
        && common::same_letters(name, alias.host()))
      continue;
    if ((one->service_id().empty() || one->service_id() == service)
        && (!worst || one->status() < worst->status()))
      worst = one.get();
  }
  if (!worst || worst->status() == passing)
    return {passing, worst ? "All checks passing." : "No checks found."};
  return {worst->status(), "Aliased check \"" + worst->name()
                               + "\" failing: " + worst->output()};
}

finding expiry(const std::string& output) {
  const std::string expired = "TTL expired";
  if (output.empty())
    return {critical, expired};
  // Already reported by another node, or by this one before a restart.
  if (output.starts_with(expired))
    return {critical, output};
  return {critical,
          expired + " (last output before timeout follows): " + output};
}

std::string stored_output(const finding& found) {
  auto out = found.output;
  for (std::size_t index = 0; index < found.observers.size(); ++index) {
    out += index == 0   ? observers_preface
           : index == 1 ? ", confirmed by "
                        : " and ";
    out += found.observers[index];
  }
  return found.observers.empty() ? out : out + ')';
}

/// Ignores the observers, so that a change of the owner causes no write.
bool has_output(const pb::CheckRecord& check, const finding& found) {
  std::string_view stored = check.output();
  if (!found.observers.empty() && stored != found.output)
    stored = stored.substr(0, stored.rfind(observers_preface));
  return stored == found.output;
}

/// A leader that has not introduced itself yet may be running them.
bool leader_runs_ttls(const cluster::member_list& members, node_id leader) {
  const auto* known = members.find(leader);
  return known != nullptr
         && (leader == members.self || known->boot == 0
             || known->checks == cluster::check_support::ttls_on_leader);
}

/// An older member would let checks expire, because it sees only the log. One
/// that the leader has never met cannot propose anything.
bool has_older_member(const cluster::member_list& members) {
  return std::ranges::any_of(members.all, [&](const cluster::member& one) {
    return one.id != members.self && one.boot != 0
           && one.checks == cluster::check_support::shared;
  });
}

} // namespace

bool changes_nothing(const muster::catalog::table_snapshot& in,
                     const pb::CheckUpdate& heartbeat) {
  const auto on = in.find_host(heartbeat.host());
  if (!on)
    return false;
  const auto found = on->checks.find(heartbeat.id());
  return found != on->checks.end() && is_ttl(*found->second)
         && found->second->status() == heartbeat.status()
         && muster::catalog::latest_output(in, *found->second)
                == heartbeat.output();
}

schedule::effects schedule::step(table_snapshot_ptr table_snapshot,
                                 const cluster::member_list_ptr& members,
                                 steady_time now, wall_time wall,
                                 const leadership& led) {
  now_ = now;
  wall_ = wall;
  if (members)
    follow(*members, led);
  follow(members ? std::move(table_snapshot) : nullptr);

  effects out;
  while (out.changes.size() < changes_max) {
    const auto ticket = shared_.take_expired(now);
    if (!ticket)
      break;
    process_due_check(entries_.at(*ticket), out);
  }
  for (const auto ticket : shared_.take_due(now)) {
    auto& item = entries_.at(ticket);
    if (item.removal == last_probe::due)
      item.removal = last_probe::running;
    const auto& record = item.record;
    const auto on = table_snapshot_->find_host(record->host());
    out.probes.push_back({ticket, record, on ? on->record->address() : "",
                          item.removal != last_probe::not_due});
  }
  return out;
}

void schedule::found(std::uint64_t ticket, std::optional<finding> what,
                     steady_time now) {
  const auto at = entries_.find(ticket);
  if (at == entries_.end() || !what) {
    shared_.finish(ticket, outcome::skipped, now);
    if (at != entries_.end())
      follow_last_probe(at->second, what, now);
    return;
  }
  auto& one = at->second;
  // As in Consul, the first run after a registration has no threshold to reach.
  if (!one.wanted && one.record->output().empty())
    shared_.skip_thresholds_once(ticket);
  const auto reached = shared_.finish(
      ticket, what->status == critical ? outcome::failure : outcome::success,
      now);
  follow_last_probe(one, what, now);
  if (reached == verdict::none)
    return;
  if (reached == verdict::warning) {
    if ((one.wanted ? one.wanted->status : one.record->status()) == critical)
      return;
    what->status = warning;
  }
  want(one, std::move(*what));
  wake(one, now);
}

void schedule::follow_last_probe(entry& item,
                                 const std::optional<finding>& found,
                                 steady_time now) {
  if (item.removal == last_probe::not_due)
    return;
  if (item.removal == last_probe::due) {
    // This probe had started before the time was up.
    shared_.start(item.ticket, now, milliseconds{0});
  } else if (found && found->status == critical) {
    item.removal = last_probe::failed;
    item.removes_at = now;
    wake(item, now);
  } else {
    // The next regular probe decides.
    item.removal = last_probe::running;
    item.removes_at = never;
  }
}

bool schedule::owns(const std::string& host_name, const std::string& id) const {
  const auto known = tickets_.find({host_name, id});
  return known != tickets_.end() && entries_.at(known->second).is_mine;
}

bool schedule::renew(const pb::CheckUpdate& heartbeat, steady_time now) {
  const auto on = table_snapshot_ && owns_heartbeats()
                      ? table_snapshot_->find_host(heartbeat.host())
                      : nullptr;
  const auto known =
      on ? tickets_.find({on->name, heartbeat.id()}) : tickets_.end();
  if (known == tickets_.end())
    return false;
  auto& one = entries_.at(known->second);
  if (!is_ttl(*one.record) || one.wanted || one.needs_logged_renewal)
    return false;
  // The timer stays. When it fires, it is set again for what is due then.
  one.runs_at =
      std::max(one.runs_at, now + span_of(one.record->probe().ttl_ms()));
  return true;
}

void schedule::follow(const cluster::member_list& members,
                      const leadership& led) {
  std::vector<node_id> live;
  for (const auto& each : members.all)
    if (each.state == cluster::member_state::up
        && each.checks != cluster::check_support::none)
      live.push_back(each.id);
  if (live.empty())
    live.push_back(members.self);
  has_witnesses_ =
      std::ranges::any_of(members.all, [&](const cluster::member& other) {
        return other.id != members.self
               && other.state != cluster::member_state::down;
      });
  const auto ttl_owner =
      leader_runs_ttls(members, led.leader) ? led.leader : node_id{};
  heartbeat_owner_ = has_older_member(members) ? node_id{} : ttl_owner;
  const bool is_new_term = std::exchange(led_, led) != led;
  if (live == live_ && members.self == self_ && ttl_owner == ttl_owner_
      && !is_new_term)
    return;
  live_ = std::move(live);
  self_ = members.self;
  ttl_owner_ = ttl_owner;
  if (is_new_term && led.term != 0)
    ttls_start_at_ = now_ + takeover_grace;
  for (auto& [ticket, one] : entries_) {
    if (is_new_term && is_ttl(*one.record)) {
      one.needs_logged_renewal |= one.wanted.has_value();
      restart_ttl(one);
      wake(one, now_);
    }
    assign(one);
  }
}

void schedule::restart_ttl(entry& item) const {
  item.runs_at =
      std::max(now_, ttls_start_at_) + span_of(item.record->probe().ttl_ms());
  item.wanted.reset();
}

/// Visits only the hosts and checks that have changed.
void schedule::follow(table_snapshot_ptr table_snapshot) {
  if (table_snapshot == table_snapshot_)
    return;
  if (!table_snapshot)
    for (const auto& [where, ticket] : tickets_)
      if (const auto& one = entries_.at(ticket);
          is_ttl(*one.record) && (one.wanted || one.needs_logged_renewal))
        expiring_.push_back(where);
  const named_set<host> none;
  (table_snapshot ? table_snapshot->hosts() : none)
      .compare_with(
          table_snapshot_ ? table_snapshot_->hosts() : none,
          [this](const host* was, const host* is) { compare(was, is); });
  table_snapshot_ = std::move(table_snapshot);
  if (table_snapshot_)
    for (const auto& where : std::exchange(expiring_, {}))
      if (const auto known = tickets_.find(where); known != tickets_.end())
        entries_.at(known->second).needs_logged_renewal = true;
}

void schedule::compare(const host* was, const host* is) {
  const host none;
  const auto& name = (is ? is : was)->name;
  const auto& before = was ? *was : none;
  const auto& after = is ? *is : none;
  // Renewals, the most frequent change, do not affect aliases.
  bool shows = before.record != after.record;
  after.services.compare_with(
      before.services, [&shows](const auto* old, const auto* now) {
        shows = shows || !old || !now || old->second != now->second;
      });
  after.checks.compare_with(
      before.checks, [&](const auto* old, const auto* now) {
        if (!now) {
          shows = true;
          remove({name, old->first});
        } else if (!old || old->second != now->second) {
          shows = shows || !old || !shows_alike(*old->second, *now->second);
          note({name, now->first}, now->second);
        }
      });
  if (!shows)
    return;
  for (auto at = aliases_.lower_bound({name, 0});
       at != aliases_.end() && at->first == name; ++at) {
    auto& alias = entries_.at(at->second);
    alias.runs_at = now_;
    wake(alias, now_);
  }
}

void schedule::note(const place& where, const check_ptr& record) {
  const auto known = tickets_.find(where);
  if (known == tickets_.end() || !record->has_probe()
      || !runs_alike(*entries_.at(known->second).record, *record)) {
    const bool was_known = known != tickets_.end();
    remove(where);
    if (record->has_probe()) {
      const auto& added = add(where, record);
      if (was_known && added.is_mine)
        shared_.skip_thresholds_once(added.ticket);
    }
    return;
  }
  auto& one = entries_.at(known->second);
  const auto was = std::exchange(one.record, record);
  if (!shows_alike(*was, *record))
    one.output_at = now_ + output_every;
  if (is_ttl(*record) && was->renewals() != record->renewals()) {
    restart_ttl(one);
    one.needs_logged_renewal = false;
  }
  // Checks without a TTL are renewed only by a registration.
  if (!is_ttl(*record) && was->renewals() != record->renewals() && one.is_mine)
    shared_.skip_thresholds_once(one.ticket);
  if (was->status() != record->status()
      || was->critical_since_ms() != record->critical_since_ms())
    plan_removal(one);
  wake(one, now_);
}

schedule::entry& schedule::add(const place& where, const check_ptr& record) {
  const auto ticket = shared_.add(policy_of(*record));
  auto& one = entries_[ticket];
  one.ticket = tickets_[where] = ticket;
  one.hash = stable_hash(where.second, stable_hash(where.first));
  one.record = record;
  one.output_at = now_ + output_every;
  if (is_ttl(*record))
    restart_ttl(one);
  if (is_alias(*record))
    aliases_.emplace(mirrored_host(*record), one.ticket);
  plan_removal(one);
  assign(one);
  return one;
}

void schedule::remove(const place& where) {
  const auto known = tickets_.find(where);
  if (known == tickets_.end())
    return;
  const auto& one = entries_.at(known->second);
  shared_.remove(one.ticket);
  if (is_alias(*one.record))
    aliases_.erase({mirrored_host(*one.record), one.ticket});
  entries_.erase(known->second);
  tickets_.erase(known);
}

/// Uses rendezvous hashing, so only a joining or leaving node's checks move.
void schedule::assign(entry& item) {
  const auto weight = [&](node_id id) {
    return mix(item.hash ^ mix(id.value));
  };
  const auto owner = is_ttl(*item.record) && ttl_owner_.value != 0
                         ? ttl_owner_
                         : *std::ranges::max_element(live_, {}, weight);
  const bool is_mine = owner == self_;
  if (std::exchange(item.is_mine, is_mine) == is_mine)
    return;
  wake(item, now_);
  if (is_ttl(*item.record))
    return;
  item.wanted.reset();
  if (std::exchange(item.removal, last_probe::not_due) != last_probe::not_due)
    item.removes_at = now_;
  if (is_alias(*item.record))
    item.runs_at = now_;
  else if (is_mine)
    shared_.start(item.ticket, now_,
                  std::min(interval_of(*item.record), first_delay_max_));
  else
    shared_.stop(item.ticket);
}

void schedule::plan_removal(entry& item) const {
  const auto& check = *item.record;
  const auto& probe = check.probe();
  item.removes_at = never;
  item.removal = last_probe::not_due;
  if (check.status() != critical || check.service_id().empty()
      || probe.deregister_after_ms() == 0)
    return;
  const auto after = span_of(probe.deregister_after_ms());
  const auto wall = to_unix_ms(wall_);
  const auto since = check.critical_since_ms();
  const auto past = span_of(since != 0 && since < wall ? wall - since : 0);
  // It may have recovered while the cluster was down, so it gets time to pass.
  const auto chance =
      span_of(probe.ttl_ms()) + span_of(probe.timeout_ms()) + repeat_after
      + interval_of(check)
            * std::clamp(probe.success_before_passing(), 1U, 100U);
  item.removes_at = now_ + std::max(after - past, std::min(after, chance));
}

void schedule::wake(const entry& item, steady_time at) {
  shared_.set_timer(item.ticket, item.is_mine ? at : never);
}

void schedule::run(entry& item) {
  item.runs_at = never;
  if (is_ttl(*item.record))
    want(item, expiry(muster::catalog::latest_output(*table_snapshot_,
                                                     *item.record)));
  else
    want(item, mirror(*table_snapshot_, *item.record));
}

void schedule::process_due_check(entry& item, effects& out) {
  const auto& check = *item.record;
  if (item.runs_at <= now_)
    run(item);
  if (proposes_at(item) <= now_) {
    auto& update = *out.changes.emplace_back().mutable_check_update();
    update.set_host(check.host());
    update.set_id(check.id());
    update.set_status(item.wanted->status);
    update.set_output(stored_output(*item.wanted));
    if (is_ttl(check))
      update.set_renewals(check.renewals());
    item.repeats_at = now_ + repeat_after;
  }
  if (item.removes_at <= now_)
    process_due_removal(item, out);
  wake(item, std::min({item.runs_at, proposes_at(item), item.removes_at}));
}

void schedule::process_due_removal(entry& item, effects& out) {
  const auto& check = *item.record;
  if (has_witnesses_ && !is_ttl(check) && !is_alias(check)
      && item.removal == last_probe::not_due) {
    item.removal = last_probe::due;
    item.removes_at = never;
    shared_.start(item.ticket, now_, milliseconds{0});
    return;
  }
  item.removes_at = now_ + repeat_after;
  if (!item.wanted || item.wanted->status == critical) {
    auto& removal = *out.changes.emplace_back().mutable_deregistration();
    removal.set_host(check.host());
    removal.set_service_id(check.service_id());
    removal.set_if_critical(check.id());
  }
}

void schedule::want(entry& item, finding what) {
  auto& text = what.output;
  text = to_utf8(text).substr(0, check_output_limit(item.record->probe())
                                     + preface_max);
  text.resize(utf8_prefix(text));
  if (!item.wanted || item.wanted->status != what.status)
    item.repeats_at = {};
  item.wanted = std::move(what);
}

steady_time schedule::proposes_at(const entry& item) {
  const auto& check = *item.record;
  if (!item.wanted)
    return never;
  if (item.wanted->status != check.status())
    return item.repeats_at;
  if (has_output(check, *item.wanted))
    return never;
  return check.output().empty() || is_ttl(check)
             ? item.repeats_at
             : std::max(item.repeats_at, item.output_at);
}

} // namespace muster::consul::checks
