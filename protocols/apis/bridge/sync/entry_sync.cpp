#include "protocols/apis/bridge/sync/entry_sync.hpp"

#include <algorithm>
#include <utility>

#include <spdlog/spdlog.h>

#include "actors/api/memory_rows.hpp"
#include "actors/core/model/catalog/tables.hpp"
#include "protocols/base/async/run_all.hpp"

namespace muster::bridge {

namespace {

constexpr milliseconds comparison_interval{1'000};
constexpr milliseconds local_listing_lifetime{60'000};
constexpr milliseconds refused_entry_retry_after{30'000};
constexpr milliseconds listener_count_interval{3'000};
constexpr std::size_t entry_steps_max = 1'000; ///< in one round of a scope

std::string digest_of(const entry_store::optional_value& value) {
  return value ? value->digest() : std::string();
}

/// After the cutover, a bridge that copies one way cannot revert a release.
bool is_late_release(const wire::Bridge& bridge, const entry_step& step) {
  return kind_of(bridge.system()).is_one_way && step.target == wire::REMOTE
         && step.action != entry_action::record;
}

std::string describe_hold(const std::string& bridge,
                          const entry_comparison& sides,
                          const entry_step& step) {
  if (step.target == wire::MUSTER || !sides.is_restored)
    return std::string(step.source_digest.empty() ? "its removal from "
                                                  : "overwriting it in ")
           + (step.target == wire::MUSTER ? "Muster" : "the old system")
           + " waits for confirmation";
  const auto confirm = "`musterctl bridge confirm " + bridge + '`';
  return (step.source_digest.empty() ? "Muster lacks it since it was restored. "
                                           + confirm + " deletes it from"
                                     : "it differs since Muster was restored. "
                                           + confirm + " overwrites")
         + " the old system, and `musterctl bridge cutover " + bridge
         + " --undo --force` keeps its version";
}

} // namespace

void set_direction(entry_comparison& sides, const wire::Bridge& bridge,
                   const std::string& scope) {
  sides.parts.clear();
  for (const auto& stored : bridge.scopes())
    if (stored.name() == scope) {
      sides.writable = stored.writable();
      for (const auto& part : stored.parts())
        sides.parts[part.name()] = part.writable();
    }
  sides.prefix_size = kind_of(bridge.system()).has_prefixes ? scope.size() : 0;
  sides.is_restored = bridge.is_restored();
  sides.shared_groups.assign(bridge.shared_groups().begin(),
                             bridge.shared_groups().end());
}

bool is_copied(const wire::Bridge& bridge, const wire::Scope& scope) {
  return !bridge.skips_configs()
         && (!kind_of(bridge.system()).is_one_way
             || scope.writable() == wire::REMOTE);
}

entry_sync::entry_sync(bridge_state& state)
    : watcher(state.context.watchers), state_(state) {}

void entry_sync::invalidate() {
  for (auto& [name, scope] : scopes_)
    scope.valid_until = {};
}

void entry_sync::on_change(const frontend::row_change& change,
                           std::size_t /*tag*/) {
  if (change.row == nullptr || state_.bridge.system() != wire::NACOS)
    return invalidate();
  std::string_view key = change.row->key;
  if (std::string space; key_codec::take(key, space) && scopes_.contains(space))
    scopes_.at(space).valid_until = {};
}

void entry_sync::confirm(std::string_view subject,
                         wire::BridgeStatus& released) {
  for (auto& [name, scope] : scopes_)
    for (const auto& step : scope.pending)
      if (const auto entry = entry_name(state_.bridge, name, step.key);
          step.is_held && is_within(entry, subject)) {
        scope.confirmed.insert(step.key);
        add_held(released, entry, 1);
      }
}

async<void> entry_sync::read_muster(const pass& work) {
  auto& sides = work.scope.sides;
  if (kind_of(state_.bridge.system()).open_local == nullptr)
    work.scope.valid_until = now() + local_listing_lifetime;
  auto listing = co_await work.local.list(work.name);
  MUSTER_CO_TRY(listing);
  auto bases = co_await work.stored.bases(state_.bridge, work.name);
  MUSTER_CO_TRY(bases);
  sides.muster = std::move(*listing);
  sides.bases = std::move(*bases);
  co_return result<void>();
}

async<void> entry_sync::copy(const pass& work, const entry_step& step) {
  entry_store& remote = *state_.remote;
  const bool is_import = step.target == wire::MUSTER;
  auto& source = is_import ? remote : work.local;
  auto& target = is_import ? work.local : remote;
  auto value = co_await source.read(work.name, step.key);
  MUSTER_CO_TRY(value);
  auto replaced = co_await target.read(work.name, step.key);
  MUSTER_CO_TRY(replaced);
  for (auto* version : {&*value, &*replaced})
    if (*version && !state_.context.has_faithful_commands())
      (*version)->clear_fields();
  if (digest_of(*value) != step.source_digest
      || digest_of(*replaced) != step.target_digest)
    co_return fail(errc::aborted, "it differs from what its list says");
  if (const auto& wanted = *value; is_import && wanted)
    MUSTER_CO_TRY(state_.context.check_size(*wanted));
  if (const auto& lost = *replaced;
      lost && step.action == entry_action::replace) {
    auto change = change_of(state_.bridge);
    auto& conflict = *change.mutable_keep();
    conflict.set_id(conflict_id(work.name, step.key, step.target_digest));
    conflict.set_scope(work.name);
    conflict.set_key(step.key);
    conflict.set_side(step.target);
    *conflict.mutable_value() = *lost;
    MUSTER_CO_TRY(co_await work.stored.write(change));
    spdlog::warn("bridge {} reverts a write, and keeps it as the conflict {}",
                 state_.bridge.name(), conflict.id());
  }
  ++(is_import ? state_.counters->muster_writes
               : state_.counters->remote_writes);
  MUSTER_CO_TRY(co_await target.write(work.name, step.key, *value, *replaced));
  if (is_import)
    co_return result<void>();
  // A database with another character set may store other text.
  const auto written = co_await target.read(work.name, step.key);
  MUSTER_CO_TRY(written);
  if (digest_of(*written) != step.source_digest)
    co_return fail(errc::invalid_argument,
                   "the old system does not store it unchanged");
  co_return result<void>();
}

bool entry_sync::is_due(const scope_state& scope,
                        const entry_step& step) const {
  if (step.action == entry_action::extra || is_late_release(state_.bridge, step)
      || (step.is_held && !scope.confirmed.contains(step.key)))
    return false;
  const auto refused = scope.refusals.find(step.key);
  return refused == scope.refusals.end() || step.action == entry_action::record
         || refused->second.digest != step.source_digest
         || refused->second.retry_at <= now();
}

async<void> entry_sync::run_steps(const pass& work,
                                  std::vector<entry_step> steps) {
  auto& scope = work.scope;
  auto change = change_of(state_.bridge);
  change.mutable_bases()->set_scope(work.name);
  std::set<std::string> finished;
  const common::numbered_step run = [&](std::size_t at) -> async<void> {
    const auto& step = steps[at];
    result<void> done;
    if (step.action != entry_action::record)
      done = co_await copy(work, step);
    if (done) {
      auto& base = *change.mutable_bases()->add_digests();
      base.set_key(step.key);
      base.set_digest(step.source_digest);
      finished.insert(step.key);
    } else if (is_outage(done.error())) {
      co_return done;
    } else if (auto& refused = scope.refusals[step.key];
               done.error().code == errc::aborted
               && refused.digest != step.source_digest) {
      // A single race with a writer is no problem.
      refused = {step.source_digest, {}, now()};
    } else {
      refused = {step.source_digest, done.error().message,
                 now() + refused_entry_retry_after};
    }
    co_return result<void>();
  };
  const auto width = kind_of(state_.bridge.system()).parallel_copies;
  const auto done = co_await common::run_limited(steps.size(), width, run);
  scope.valid_until = {};
  std::erase_if(scope.pending,
                [&](const auto& step) { return finished.contains(step.key); });
  if (!finished.empty())
    MUSTER_CO_TRY(co_await work.stored.write(change));
  co_return done;
}

async<void> entry_sync::store_holds(const pass& work) {
  auto change = change_of(state_.bridge);
  auto& bases = *change.mutable_bases();
  bases.set_scope(work.name);
  for (const auto& step : work.scope.pending) {
    const auto base = work.scope.sides.bases.find(step.key);
    if (step.hold_mark == 0 || base == work.scope.sides.bases.end()
        || base->second.starts_with(step.hold_mark))
      continue;
    base->second =
        step.hold_mark + std::string(without_hold_mark(base->second));
    auto& held = *bases.add_digests();
    held.set_key(step.key);
    held.set_digest(base->second);
    if (std::cmp_equal(bases.digests_size(), entry_steps_max))
      break;
  }
  if (bases.digests().empty())
    co_return result<void>();
  co_return co_await work.stored.write(change);
}

async<void> entry_sync::sync_scope(const pass& work) {
  auto& scope = work.scope;
  const auto started = now();
  auto listing = co_await state_.remote->list(work.name);
  MUSTER_CO_TRY(listing);
  const bool has_local_change = now() >= scope.valid_until;
  if (has_local_change)
    MUSTER_CO_TRY(co_await read_muster(work));
  listing_time_ += now() - started;
  const bool is_unchanged = listing->digests == scope.sides.remote.digests;
  scope.sides.remote = std::move(*listing);
  if (!has_local_change && is_unchanged && scope.pending.empty())
    co_return result<void>();
  // The lists may already have a write that followed a cutover.
  const auto bridge = co_await work.stored.bridge_named(state_.bridge.name());
  MUSTER_CO_TRY(bridge);
  set_direction(scope.sides, *bridge, work.name);
  if (state_.stopping.stop_requested()
      || bridge->phase() != wire::Bridge::ACTIVE)
    co_return result<void>();
  if (has_local_change && protects_namespaces(*bridge))
    MUSTER_CO_TRY(co_await work.stored.update_protection(*bridge, work.name));
  scope.pending = plan_entries(scope.sides);
  std::erase_if(scope.pending, [&bridge](const entry_step& step) {
    return is_late_release(*bridge, step) && step.action == entry_action::copy;
  });
  MUSTER_CO_TRY(co_await store_holds(work));
  std::vector<entry_step> due;
  for (const auto& step : scope.pending)
    if (due.size() < entry_steps_max && is_due(scope, step))
      due.push_back(step);
  if (!due.empty())
    MUSTER_CO_TRY(co_await run_steps(work, std::move(due)));
  const auto is_settled = [&scope](const std::string& key) {
    return !std::ranges::binary_search(scope.pending, key, {},
                                       &entry_step::key);
  };
  std::erase_if(scope.confirmed, is_settled);
  std::erase_if(scope.refusals,
                [&](const auto& entry) { return is_settled(entry.first); });
  scope.is_read = true;
  co_return result<void>();
}

async<void> entry_sync::compare(frontend::job_round& round) {
  const records stored(round);
  const auto bridge = state_.bridge;
  if (round.is_first() && bridge.system() == wire::CONSUL)
    watch(api::row_selector::whole_table(partition_id{0},
                                         model::catalog::kv_table::id));
  if (round.is_first() && bridge.system() == wire::NACOS)
    for (std::uint64_t at = 1; at <= stored.config_partitions(); ++at)
      watch(api::memory_rows::all_configs(partition_id{at}));
  if (!is_protected_ && !protects_namespaces(bridge)
      && state_.context.has_faithful_commands()) {
    MUSTER_CO_TRY(co_await stored.protect_entries(bridge));
    is_protected_ = true;
  }
  const auto local = stored.entries(bridge);
  listing_time_ = {};
  result<void> outcome;
  bool has_holds = false;
  for (const auto& scope : bridge.scopes()) {
    const pass work{stored, *local, scope.name(), scopes_[scope.name()]};
    if (auto done = co_await sync_scope(work); !done) {
      work.scope.valid_until = {};
      outcome = std::move(done);
    }
    has_holds =
        has_holds
        || std::ranges::any_of(work.scope.pending, &entry_step::is_held);
  }
  if (bridge.is_restored() && outcome && !has_holds
      && !state_.stopping.stop_requested()) {
    auto change = change_of(bridge);
    change.set_accept_restore(true);
    outcome = co_await stored.write(change);
  }
  const auto conflicts = co_await stored.conflicts(bridge);
  MUSTER_CO_TRY(conflicts);
  kept_conflicts_ = static_cast<std::uint32_t>(conflicts->conflicts_size());
  round.wake_after(std::max(comparison_interval, listing_time_));
  co_return outcome;
}

async<void> entry_sync::count_listeners(frontend::job_round& round) {
  const auto started = now();
  auto pause = listener_count_interval;
  for (auto& entry : scopes_) {
    auto& scope = entry.second;
    std::vector<std::string> keys;
    for (const auto& [key, digest] : scope.sides.remote.digests)
      keys.push_back(key);
    pause += std::ssize(keys) * pause_per_count;
    std::uint32_t total = 0;
    const common::numbered_step count = [&](std::size_t at) -> async<void> {
      const auto found =
          co_await state_.remote->count_listeners(entry.first, keys[at]);
      const auto known = found.value_or(std::nullopt);
      if (!known)
        co_return fail(errc::unavailable, "the listeners are unknown");
      total += *known;
      co_return result<void>();
    };
    const bool has_all_keys = scope.is_read;
    const auto done =
        co_await common::run_limited(keys.size(), parallel_requests / 2, count);
    scope.listeners =
        done && has_all_keys ? std::optional(total) : std::nullopt;
  }
  round.wake_after(std::max(pause, 4 * (now() - started)));
  co_return result<void>();
}

bool entry_sync::has_read_all() const {
  return std::ranges::all_of(state_.bridge.scopes(), [this](const auto& scope) {
    return scopes_.contains(scope.name()) && scopes_.at(scope.name()).is_read;
  });
}

/// The row of the whole scope counts these entries too.
void entry_sync::describe_part(wire::ScopeStatus& row) const {
  for (const auto& [name, scope] : scopes_) {
    if (!scope.is_read || !scope.sides.parts.contains(row.name()))
      continue;
    const auto& source = row.writable() == wire::REMOTE ? scope.sides.remote
                                                        : scope.sides.muster;
    std::uint32_t entries = 0;
    for (auto at = source.digests.lower_bound(row.name());
         at != source.digests.end() && at->first.starts_with(row.name()); ++at)
      ++entries;
    row.set_entries(entries);
    row.set_differences(static_cast<std::uint32_t>(
        std::ranges::count_if(scope.pending, [&row](const entry_step& step) {
          return step.action != entry_action::record
                 && step.key.starts_with(row.name());
        })));
  }
}

void entry_sync::describe(wire::BridgeStatus& status) const {
  status.set_conflicts(kept_conflicts_);
  for (auto& row : *status.mutable_scopes()) {
    const auto found = scopes_.find(row.name());
    if (found == scopes_.end()) {
      describe_part(row);
      continue;
    }
    const auto& [name, scope] = *found;
    const auto& source = row.writable() == wire::REMOTE ? scope.sides.remote
                                                        : scope.sides.muster;
    if (scope.is_read) {
      row.set_entries(static_cast<std::uint32_t>(source.digests.size()));
      row.set_differences(0);
    }
    status.set_unfinished_confirmations(static_cast<std::uint32_t>(
        status.unfinished_confirmations() + scope.confirmed.size()));
    if (scope.listeners)
      row.set_remote_listeners(*scope.listeners);
    for (const auto& step : scope.pending) {
      if (step.action != entry_action::record)
        row.set_differences(row.differences() + 1);
      const auto subject = entry_name(state_.bridge, name, step.key);
      if (is_late_release(state_.bridge, step)) {
        add_problem(status, subject,
                    "it was released in the old system after the cutover; "
                    "publish the same values in Muster");
      } else if (step.is_held) {
        add_held(status, subject, 1);
        add_problem(status, subject,
                    describe_hold(state_.bridge.name(), scope.sides, step));
      } else if (step.action == entry_action::extra) {
        status.set_conflicts(status.conflicts() + 1);
      }
    }
    for (const auto& [key, refused] : scope.refusals)
      if (!refused.message.empty())
        add_problem(status, entry_name(state_.bridge, name, key),
                    "cannot copy it: " + refused.message);
    add_findings(status, state_.bridge, name, scope.sides);
  }
}

} // namespace muster::bridge
