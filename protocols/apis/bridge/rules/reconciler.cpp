#include "protocols/apis/bridge/rules/reconciler.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

#include "actors/core/base/hash.hpp"

namespace muster::bridge {

namespace {

constexpr std::size_t mass_instances_min = 10;
/// A read may lack a write for this long, because Nacos caches its lists and
/// replicates asynchronously.
constexpr milliseconds write_visible_after{2'000};
/// After this many writes without effect, the bridge reports a problem and
/// tries less often.
constexpr unsigned quick_attempts = 3;
/// The same for refused writes. When a Nacos server stops, its peers refuse
/// registrations for some seconds.
constexpr unsigned quick_attempts_after_refusal = 15;
constexpr milliseconds slow_retry_after{30'000};
constexpr milliseconds import_retry_after{1'000};
/// Longer than either side keeps an override without its instance.
constexpr milliseconds leftover_lifetime{120'000};

bool any_serves(const instance_map& instances) {
  return std::ranges::any_of(instances | std::views::values, is_serving);
}

std::string mark_of(const instance* copy) {
  return copy == nullptr ? std::string()
                         : std::string(copy->metadata.get(export_mark_key));
}

std::uint64_t digest_of_all(const instance_list& copies) {
  std::uint64_t digest = 0;
  for (const auto& copy : copies)
    digest = stable_hash(digest_of(copy), digest);
  return digest;
}

/// Whether the bridge's override still keeps the original disabled.
bool is_kept_disabled(const local_service& local, const address& where) {
  const auto* drained = find_same(local.drained, {where.host, where.port});
  return drained != nullptr && !drained->enabled;
}

void forget_expired(std::map<address, steady_time>& until, steady_time now) {
  std::erase_if(until,
                [now](const auto& entry) { return entry.second <= now; });
}

bool is_switched_off(const instance& listed) {
  return !listed.enabled || listed.weight <= 0;
}

} // namespace

void reconciler::direction::schedule(const service_key& key, steady_time at) {
  auto& earliest = due.try_emplace(key, at).first->second;
  earliest = std::min(earliest, at);
}

std::vector<service_key> reconciler::direction::due_by(steady_time now) {
  has_counted_removals = false;
  std::multimap<steady_time, const service_key*> oldest_first;
  for (const auto& [key, at] : due)
    if (at <= now)
      oldest_first.emplace(at, &key);
  std::vector<service_key> keys;
  keys.reserve(oldest_first.size());
  for (const auto& [at, key] : oldest_first)
    keys.push_back(*key);
  return keys;
}

std::optional<steady_time> reconciler::direction::next() const {
  if (due.empty())
    return std::nullopt;
  return std::ranges::min(due | std::views::values);
}

std::optional<steady_time> reconciler::next_import() const {
  return importing_.next();
}

std::optional<steady_time> reconciler::next_export() const {
  return exporting_.next();
}

void reconciler::schedule(const service_key& key, steady_time now) {
  importing_.schedule(key, now);
  exporting_.schedule(key, now);
}

void reconciler::load_holds(const std::set<service_key>& services) {
  held_ = services;
  for (const auto& key : services)
    services_[key].inherits_hold = true;
}

reconciler::copy_state reconciler::inherit(const service_state& service,
                                           const instance& copy) {
  const bool is_held = service.inherits_hold && is_serving(copy);
  return {.value = copy, .is_mass = is_held, .is_held = is_held};
}

/// Takes over the exports that have no original in Muster.
void reconciler::adopt_exports(service_state& service, steady_time now) const {
  for (const auto& [where, listed] : service.listed) {
    if (where != address_of(listed))
      continue;
    auto copy = inherit(service, listed);
    copy.missing_since = now;
    copy.follows_outage =
        started_at_ && now < *started_at_ + long_removal_delay;
    service.exports.try_emplace(where, std::move(copy));
  }
  service.inherits_hold = false;
}

void reconciler::note_hold(const service_key& key,
                           const service_state& service) {
  const auto has_hold = [](const copy_map& copies) {
    return std::ranges::any_of(copies | std::views::values,
                               &copy_state::is_held);
  };
  if (service.inherits_hold || has_hold(service.imports)
      || has_hold(service.exports))
    held_.insert(key);
  else
    held_.erase(key);
}

void reconciler::load_imports(const service_key& key,
                              const instance_list& copies,
                              std::uint64_t digest) {
  auto& service = services_[key];
  service.stored_digest = digest;
  for (const auto& copy : copies)
    service.imports[address_of(copy)] = inherit(service, copy);
}

void reconciler::follow(copy_map& copies, const instance_map& originals,
                        copy_function make_copy, steady_time now,
                        bool follows_outage) const {
  for (const auto& [where, original] : originals)
    copies[where] = {make_copy(original, id_)};
  for (auto& [where, copy] : copies)
    if (!copy.missing_since && !originals.contains(where)) {
      copy.missing_since = now;
      copy.follows_outage = follows_outage;
    }
}

void reconciler::note_leftovers(service_state& service,
                                const local_service& next,
                                steady_time now) const {
  forget_expired(service.remote_leftovers, now);
  forget_expired(service.local_leftovers, now);
  const auto until = now + leftover_lifetime;
  for (const auto& where : service.local.edited_originals)
    if (find_same(next.originals, where) == nullptr)
      service.local_leftovers[where] = until;
  for (const auto& [where, original] : service.local.originals)
    if (traits_.has_overrides
        && (!original.enabled || is_kept_disabled(service.local, where)))
      service.remote_leftovers[where] = until;
}

void reconciler::observe_local(const service_key& key, local_service local,
                               steady_time now) {
  auto& service = services_[key];
  if (local.is_loading) {
    service.local.is_loading = true;
    return;
  }
  for (const auto& [where, original] : local.originals) {
    const auto known = service.local.originals.find(where);
    if (service.remote.contains(where) && original.healthy && original.ephemeral
        && (known == service.local.originals.end() || !known->second.healthy))
      service.arrivals[where] = now + long_removal_delay;
  }
  note_leftovers(service, local, now);
  service.local = std::move(local);
  follow(service.exports, service.local.originals, as_export, now, false);
  schedule(key, now);
}

/// An export that has moved to another node of Consul leaves one behind. That
/// gets an address which nothing wants, and so is removed.
instance_map reconciler::exports_in(const instance_list& listed,
                                    const service_state& service) const {
  instance_map copies;
  for (auto candidate : listed) {
    if (!is_exported_by(candidate, id_))
      continue;
    auto where = address_of(candidate);
    const auto [known, is_new] = copies.try_emplace(where, candidate);
    if (is_new)
      continue;
    if (!traits_.lists_duplicates
        || mark_of(&candidate) == mark_of(wanted_export(service, where)))
      std::swap(known->second, candidate);
    where.id += " surplus " + digest_of(candidate);
    if (traits_.lists_duplicates)
      copies[std::move(where)] = std::move(candidate);
  }
  return copies;
}

void reconciler::observe_remote(const service_key& key,
                                const instance_list& listed,
                                steady_time read_at, steady_time now) {
  if (!has_read(key.space) || read_at < read_at_.at(key.space))
    return;
  auto& service = services_[key];
  if (read_at < service.read_at)
    return;
  const bool is_first = service.read_at == steady_time{};
  const bool follows_outage = outage_at_ && service.read_at < *outage_at_;
  service.read_at = read_at;
  auto originals = originals_in(listed);
  auto copies = exports_in(listed, service);
  if (!is_first && originals == service.remote && copies == service.listed
      && service.writes.empty() && !service.removal_check_at)
    return;
  // A short drain looks like a deregistration, because pushes omit both.
  forget_expired(service.remote_leftovers, now);
  for (const auto& where : service.remote | std::views::keys)
    if (traits_.has_overrides && !originals.contains(where))
      service.remote_leftovers[where] = now + leftover_lifetime;
  service.remote = std::move(originals);
  service.listed = std::move(copies);
  if (follows_outage)
    service.writes.clear();
  if (is_first)
    adopt_exports(service, now);
  // If the original appears again, its client is moving back. That may happen
  // before any read has shown the export in its place.
  std::erase_if(service.arrivals, [&service](const auto& arrival) {
    const auto write = service.writes.find(arrival.first);
    return !service.remote.contains(arrival.first)
           || (write != service.writes.end() && !write->second.mark.empty()
               && !service.listed.contains(arrival.first)
               && service.read_at >= write->second.at + write_visible_after);
  });
  follow(service.imports, service.remote, as_import, now, follows_outage);
  schedule(key, now);
}

void reconciler::observe_namespace(const std::string& space,
                                   const service_listing& listed,
                                   steady_time read_at, steady_time now) {
  read_at_[space] = std::max(read_at_[space], read_at);
  for (const auto& [key, instances] : listed)
    observe_remote(key, instances, read_at, now);
  for (auto at = services_.lower_bound({space, {}, {}});
       at != services_.end() && at->first.space == space;) {
    const auto& [key, service] = *at;
    if (listed.contains(key)) {
      ++at;
      continue;
    }
    observe_remote(key, {}, read_at, now);
    if (!service.imports.empty() || !service.exports.empty()
        || !service.listed.empty() || !service.writes.empty()
        || service.stored_digest != 0) {
      ++at;
      continue;
    }
    importing_.due.erase(key);
    exporting_.due.erase(key);
    held_.erase(key);
    at = services_.erase(at);
  }
}

std::uint32_t reconciler::confirm_removal(const service_key& key,
                                          steady_time now) {
  const auto is_held = [](const auto& entry) { return entry.second.is_held; };
  auto& service = services_[key];
  const auto count = std::erase_if(service.imports, is_held)
                     + std::erase_if(service.exports, is_held);
  service.is_confirmed = true;
  note_hold(key, service);
  schedule(key, now);
  return static_cast<std::uint32_t>(count);
}

instance_list reconciler::wanted_imports(const service_state& service) const {
  instance_list copies;
  for (const auto& [where, copy] : service.imports) {
    // It does not yield to the failing original of a client that has moved
    // back.
    const auto* original = traits_.lists_duplicates
                               ? find_same(service.local.originals, where)
                               : nullptr;
    if (original == nullptr || (copy.value.healthy && !original->healthy))
      copies.push_back(copy.value);
  }
  return copies;
}

void reconciler::plan_overrides(service_state& service,
                                import_step& step) const {
  const auto& local = service.local;
  for (const auto& where : local.edited)
    if (const auto* original = find_same(service.remote, where);
        original != nullptr && original->enabled
        && service.local_leftovers.erase(where) != 0)
      step.to_enable.push_back(*original);
  for (const auto& [where, drained] : local.drained) {
    const auto* original = find_same(service.remote, where);
    const auto* exported = find_same(service.listed, where);
    const bool has_moved_enabled =
        exported != nullptr && exported->enabled
        && find_same(local.originals, where) != nullptr;
    if ((original != nullptr && original->enabled) || has_moved_enabled)
      step.to_enable.push_back(drained);
  }
  std::erase_if(step.to_enable, [&local](const instance& enabled) {
    return local.kept_offline.contains({enabled.ip, enabled.port});
  });
  for (const auto& [where, original] : service.remote)
    if (traits_.has_overrides && !original.enabled
        && !local.drained.contains(where) && !local.originals.contains(where))
      step.to_disable.push_back(original);
}

bool reconciler::owes_confirmed_removal(const service_state& service) const {
  const auto is_surplus = [&](const address& where) {
    const auto write = service.writes.find(where);
    const bool is_removed = write != service.writes.end()
                            && write->second.mark.empty()
                            && write->second.failure.empty();
    return !is_removed && wanted_export(service, where) == nullptr;
  };
  return service.is_confirmed
         && (digest_of_all(wanted_imports(service)) != service.stored_digest
             || std::ranges::any_of(service.listed | std::views::keys,
                                    is_surplus));
}

std::uint32_t reconciler::unfinished_confirmations() const {
  return static_cast<std::uint32_t>(
      std::ranges::count_if(services_, [this](const auto& entry) {
        return owes_confirmed_removal(entry.second);
      }));
}

/// A third is what the loss of one server of three disconnects.
void reconciler::detect_mass_removal(direction& way, steady_time now) {
  if (std::exchange(way.has_counted_removals, true))
    return;
  std::size_t total = 0;
  std::vector<std::pair<const service_key*, copy_state*>> missing;
  for (auto& [key, service] : services_)
    for (auto& [where, copy] : service.*way.copies) {
      ++total;
      if (copy.missing_since
          && (!copy.is_held || now < *copy.missing_since + long_removal_delay))
        missing.emplace_back(&key, &copy);
    }
  if (missing.size() < mass_instances_min || 3 * missing.size() < total)
    return;
  for (const auto& [key, copy] : missing)
    if (!std::exchange(copy->is_mass, true))
      way.schedule(*key, now);
}

/// Drops the copies whose originals have been gone for long enough.
void reconciler::expire(direction& way, const service_key& key,
                        service_state& service, steady_time now) {
  const bool would_be_empty =
      !any_serves(service.remote) && !any_serves(service.local.originals);
  const auto is_kept = [&](const address& where, copy_state& copy) {
    if (!copy.missing_since)
      return true;
    if (find_same(service.remote, where) != nullptr
        || find_same(service.local.originals, where) != nullptr)
      return false;
    auto until =
        *copy.missing_since + traits_.listing_delay + short_removal_delay;
    if (now >= until && is_serving(copy.value)) {
      detect_mass_removal(way, now);
      copy.is_held = copy.is_mass && would_be_empty;
      if (copy.is_mass || copy.follows_outage || would_be_empty)
        until = *copy.missing_since + long_removal_delay;
    }
    if (now < until)
      way.schedule(key, until);
    return now < until || copy.is_held;
  };
  auto& copies = service.*way.copies;
  for (auto at = copies.begin(); at != copies.end();)
    at = is_kept(at->first, at->second) ? std::next(at) : copies.erase(at);
  note_hold(key, service);
}

std::vector<import_step> reconciler::plan_imports(steady_time now,
                                                  std::size_t instances_max) {
  std::vector<import_step> steps;
  std::size_t instances = 0;
  for (const auto& key : importing_.due_by(now)) {
    auto& service = services_[key];
    if (instances > 0 && instances + service.imports.size() > instances_max)
      break;
    importing_.due.erase(key);
    if (!has_read(key.space) || service.local.is_loading)
      continue;
    expire(importing_, key, service, now);
    import_step step{key};
    auto copies = wanted_imports(service);
    step.digest = digest_of_all(copies);
    instances += copies.size();
    if (step.digest != service.stored_digest || !service.import_failure.empty()
        || service.local.stored_copies.value_or(copies.size()) != copies.size())
      step.copies = std::move(copies);
    plan_overrides(service, step);
    if (step.copies || !step.to_enable.empty() || !step.to_disable.empty())
      steps.push_back(std::move(step));
  }
  return steps;
}

void reconciler::finish(const import_step& step, const std::string& failure,
                        steady_time now) {
  auto& service = services_[step.service];
  service.import_failure = failure;
  service.local.stored_copies.reset();
  if (failure.empty())
    service.stored_digest = step.digest;
  else
    importing_.schedule(step.service, now + import_retry_after);
  service.is_confirmed = owes_confirmed_removal(service);
}

/// Returns null if the remote side should have no export at the address.
const instance* reconciler::wanted_export(const service_state& service,
                                          const address& where) const {
  const auto copy = service.exports.find(where);
  // A copy can outlive its original, but must not come back without it.
  if (copy == service.exports.end()
      || (copy->second.missing_since && !service.listed.contains(where)))
    return nullptr;
  const auto& value = copy->second.value;
  // An override can make it serve. Only its removal then stops the calls.
  if (traits_.has_overrides && is_switched_off(value)) {
    const auto listed = service.listed.find(where);
    if (listed == service.listed.end()
        || (mark_of(&listed->second) == mark_of(&value)
            && !is_switched_off(listed->second)))
      return nullptr;
  }
  const auto* original = find_same(service.remote, where);
  const bool yields =
      original != nullptr
      && (!value.healthy
          || (original->healthy && !service.arrivals.contains(where)));
  return yields ? nullptr : &value;
}

bool reconciler::needs_write(const service_key& key, service_state& service,
                             const address& where, steady_time now,
                             bool& needs_read) {
  const auto* wanted = wanted_export(service, where);
  const auto listed = service.listed.find(where);
  const bool is_listed = listed != service.listed.end();
  // The override of an operator is what a drained instance is tested for.
  const bool is_overridden = is_listed && !listed->second.enabled
                             && mark_of(&listed->second) == mark_of(wanted)
                             && is_kept_disabled(service.local, where);
  const bool differs =
      wanted == nullptr
          ? is_listed
          : !is_listed
                || (!is_current(listed->second, *wanted) && !is_overridden);
  const auto last = service.writes.find(where);
  if (last == service.writes.end())
    return differs;
  const auto& write = last->second;
  if (write.mark != mark_of(wanted) && (wanted != nullptr || is_listed))
    return true;
  if (!differs && service.read_at >= write.at + write_visible_after) {
    service.writes.erase(last);
    return false;
  }
  const bool is_quick =
      write.attempts
      < (write.failure.empty() ? quick_attempts : quick_attempts_after_refusal);
  const auto check_at =
      write.at + (is_quick ? write_visible_after : slow_retry_after);
  if (service.read_at >= check_at)
    return true;
  if (now < check_at)
    exporting_.schedule(key, check_at);
  else
    needs_read = true;
  return false;
}

void reconciler::plan_export(const service_key& key, service_state& service,
                             steady_time now, export_plan& plan) {
  expire(exporting_, key, service, now);
  forget_expired(service.arrivals, now);
  for (const auto& [where, until] : service.arrivals)
    exporting_.schedule(key, until);
  std::set<address> addresses;
  const auto add_keys = [&addresses](const auto& map) {
    for (const auto& entry : map)
      addresses.insert(entry.first);
  };
  add_keys(service.exports);
  add_keys(service.listed);
  add_keys(service.writes);
  // In Nacos, an HTTP client's registration replaces the copy at its address.
  const auto check_at = std::exchange(service.removal_check_at, std::nullopt);
  const bool has_checked_marks = check_at && service.read_at >= *check_at;
  bool needs_read = false;
  for (const auto& where : addresses) {
    const auto* wanted = wanted_export(service, where);
    const auto listed = service.listed.find(where);
    const bool has_arrived = wanted != nullptr && wanted->enabled
                             && listed != service.listed.end()
                             && mark_of(&listed->second) == mark_of(wanted);
    if (has_arrived && listed->second.enabled)
      service.remote_leftovers.erase(where);
    if (!needs_write(key, service, where, now, needs_read))
      continue;
    const bool has_original = service.remote.contains(where);
    if (wanted != nullptr) {
      plan.steps.push_back({key, *wanted, has_original, false});
      plan.steps.back().lifts_override =
          has_arrived && !has_original
          && service.remote_leftovers.contains(where)
          && !is_kept_disabled(service.local, where);
    } else if (has_checked_marks) {
      plan.steps.push_back(
          {key, service.listed.at(where), has_original, true, where});
    } else {
      service.removal_check_at = check_at.value_or(now);
      needs_read = true;
    }
  }
  if (needs_read)
    plan.reads.push_back(key);
}

export_plan reconciler::plan_exports(steady_time now, std::size_t steps_max) {
  export_plan plan;
  for (const auto& key : exporting_.due_by(now)) {
    if (plan.steps.size() >= steps_max)
      break;
    exporting_.due.erase(key);
    if (auto& service = services_[key];
        has_read(key.space) && !service.local.is_loading)
      plan_export(key, service, now, plan);
  }
  return plan;
}

void reconciler::finish(const export_step& step, const std::string& failure,
                        steady_time now) {
  auto& service = services_[step.service];
  auto& write = service.writes[step.where];
  auto mark = mark_of(step.is_removal ? nullptr : &step.copy);
  const bool is_repeated =
      write.mark == mark && write.failure.empty() == failure.empty();
  const auto attempts = is_repeated ? write.attempts + 1 : 1;
  write = {std::move(mark), now, attempts, failure};
  service.is_confirmed = owes_confirmed_removal(service);
  exporting_.schedule(step.service, now + write_visible_after);
}

std::vector<service_key> reconciler::services() const {
  std::vector<service_key> keys;
  keys.reserve(services_.size());
  for (const auto& [key, service] : services_)
    keys.push_back(key);
  return keys;
}

std::vector<export_step>
reconciler::live_exports(const service_key& key) const {
  std::vector<export_step> live;
  if (const auto found = services_.find(key); found != services_.end())
    for (const auto& [where, listed] : found->second.listed)
      if (const auto* wanted = wanted_export(found->second, where))
        live.push_back({key, *wanted, found->second.remote.contains(where)});
  return live;
}

std::vector<service_summary> reconciler::summarize(steady_time now) const {
  std::vector<service_summary> summaries;
  for (const auto& [key, service] : services_) {
    service_summary summary{
        key, static_cast<std::uint32_t>(service.remote.size()),
        static_cast<std::uint32_t>(service.local.originals.size())};
    for (const auto* way : {&importing_, &exporting_}) {
      for (const auto& [where, copy] : service.*way->copies)
        summary.held += copy.is_held ? 1 : 0;
      if (const auto due = way->due.find(key); due != way->due.end())
        summary.lag = std::max(summary.lag, now - due->second);
    }
    if (summary.held > 0)
      summary.problems.emplace_back(
          "the removal of its last copies waits for confirmation");
    if (!service.import_failure.empty())
      summary.problems.push_back("cannot store the copies in Muster: "
                                 + service.import_failure);
    for (const auto& where : service.local.edited)
      if (find_same(service.remote, where) != nullptr)
        summary.problems.push_back(
            "the copy of " + text_of(where)
            + " was edited in Muster; undo that, or make the same change in "
              "the old system");
    for (const auto& [where, write] : service.writes)
      if (!write.failure.empty())
        summary.problems.push_back("cannot write the copy of " + text_of(where)
                                   + ": " + write.failure);
      else if (write.attempts >= quick_attempts)
        summary.problems.push_back(
            "writes to the copy of " + text_of(where)
            + " have no effect; check whether it was edited in the old system");
    summaries.push_back(std::move(summary));
  }
  return summaries;
}

} // namespace muster::bridge
