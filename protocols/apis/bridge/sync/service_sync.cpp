#include "protocols/apis/bridge/sync/service_sync.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

#include "actors/api/memory_rows.hpp"
#include "actors/api/node.hpp"
#include "actors/core/catalog/mapping.hpp"
#include "protocols/base/async/run_all.hpp"

namespace muster::bridge {

namespace {

constexpr milliseconds scan_interval{30'000};
constexpr milliseconds scan_interval_without_pushes{5'000};
constexpr milliseconds scan_pause_max{5'000};
constexpr milliseconds heartbeat_interval{30'000};
constexpr milliseconds consumer_count_interval{3'000};
constexpr std::size_t imported_instances_max = 2'000; ///< in one command
constexpr std::size_t export_steps_max = 256;         ///< in one round
constexpr int listed_services_max = 500;
constexpr std::size_t catalog_tag = 1;

copy_write write_of(const export_step& step) {
  return {step.service, step.copy, step.has_original, step.lifts_override};
}

std::string failure_of(const result<void>& done) {
  return done ? std::string() : done.error().message;
}

} // namespace

service_sync::service_sync(bridge_state& state)
    : watcher(state.context.watchers), state_(state),
      remote_(*state.remote->registry()), imports_(state.context, state.bridge),
      core_(state.bridge.id(), remote_.traits()) {
  core_.note_start(state.context.started_at);
}

void service_sync::on_change(const frontend::row_change& change,
                             std::size_t tag) {
  if (tag == catalog_tag)
    return wake_writers();
  const bool is_awake = !local_changes_.changed().empty();
  local_changes_.note(change);
  if (!is_awake)
    wake_writers();
}

void service_sync::on_service_changed(const service_key& key) {
  if (remote_changes_.empty())
    state_.wake(read_job);
  remote_changes_.try_emplace(key, now());
}

void service_sync::on_service_listed(const service_key& key,
                                     const instance_list& listed) {
  if (!core_.has_read(key.space))
    return on_service_changed(key);
  observe_muster();
  core_.observe_remote(key, listed, now(), now());
  wake_writers();
}

void service_sync::on_any_changed() {
  unscanned_since_ = unscanned_since_.value_or(now());
  if (!std::exchange(needs_scan_, true))
    state_.wake(scan_job);
}

void service_sync::note_outage() {
  // Another server that has been in order has kept its clients.
  if (state_.bridge.connection().urls_size() == 1)
    note_total_outage();
  outage_at_ = now();
  earliest_scan_ = {};
  needs_scan_ = true;
  state_.wake(scan_job);
}

void service_sync::wake_writers() {
  state_.wake(import_job);
  state_.wake(export_job);
}

void service_sync::wake_at(round_type& round,
                           std::optional<steady_time> due) const {
  if (due)
    round.wake_after(std::max(*due - now(), milliseconds{0}));
}

void service_sync::confirm(std::string_view subject,
                           wire::BridgeStatus& released) {
  const auto held = core_.held_services();
  for (const auto& key : held)
    if (const auto name = text_of(key); is_within(name, subject))
      add_held(released, name, core_.confirm_removal(key, now()));
  wake_writers();
}

/// A service's view lacks much of a registration, and some registrations.
void service_sync::observe_catalog() {
  if (state_.bridge.system() != wire::CONSUL)
    return;
  const auto current = state_.context.node().catalog();
  if (!current || current == catalog_)
    return;
  const auto note = [this](const catalog::instance* was,
                           const catalog::instance* is) {
    for (const auto* listed : {was, is})
      if (listed != nullptr)
        local_changes_.mark(key_in_catalog(listed->what->name()));
  };
  const auto earlier = std::exchange(catalog_, current);
  current->services().compare_with(
      earlier ? earlier->services() : named_set<catalog::service>(),
      [&note](const catalog::service* was, const catalog::service* is) {
        catalog::visit_changed(was, is, note);
      });
}

void service_sync::observe_muster() {
  observe_catalog();
  if (local_changes_.rescan(state_.context.node()))
    for (auto& key : core_.services())
      local_changes_.mark(std::move(key));
  for (const auto& key : local_changes_.take())
    if (spaces_.contains(key.space) && is_bridged(state_.bridge, key))
      core_.observe_local(key, imports_.observe(key), now());
}

async<void> service_sync::load_imports(const records& stored) {
  auto held = co_await stored.held_services(state_.bridge);
  MUSTER_CO_TRY(held);
  stored_holds_ = std::move(*held);
  core_.load_holds(stored_holds_);
  MUSTER_CO_TRY(co_await imports_.load(stored, core_));
  watch(api::memory_rows::all_service_views());
  if (state_.bridge.system() == wire::CONSUL)
    watch(api::memory_rows::catalog_rules(), catalog_tag);
  is_loaded_ = true;
  co_return result<void>();
}

async<void> service_sync::scan(round_type& round) {
  const auto interval =
      remote_.sees_all_changes() ? scan_interval : scan_interval_without_pushes;
  const auto started = now();
  const auto due =
      std::max(earliest_scan_, needs_scan_ ? started : scanned_at_ + interval);
  if (due > started) {
    wake_at(round, due);
    co_return last_scan_;
  }
  const records stored(round);
  if (!is_loaded_)
    MUSTER_CO_TRY(co_await load_imports(stored));
  needs_scan_ = false;
  result<void> done;
  const auto spaces = service_namespaces(state_.bridge);
  for (const auto& space : spaces) {
    const auto read_at = now();
    const auto listing = co_await remote_.read_all(space);
    if (!listing) {
      note_outage();
      done = std::unexpected(listing.error());
      if (is_outage(listing.error()))
        co_return done;
      continue;
    }
    if (spaces_.insert(space).second) {
      local_changes_.request_rescan();
      catalog_ = nullptr;
    }
    observe_muster();
    core_.observe_namespace(space, *listing, read_at, now());
    wake_writers();
  }
  // The pause limits the load on the remote side. A scan that an
  // outage has delayed says nothing about that load.
  scanned_at_ = now();
  if (done)
    unscanned_since_ = needs_scan_ ? std::optional(started) : std::nullopt;
  earliest_scan_ = scanned_at_;
  if (!done || outage_at_ < started)
    earliest_scan_ += std::min(3 * (scanned_at_ - started), scan_pause_max);
  wake_at(round, earliest_scan_);
  last_scan_ = done;
  co_return done;
}

async<void> service_sync::read_changed(round_type& /*round*/) {
  if (remote_.prefers_read_all(remote_changes_.size())) {
    remote_changes_.clear();
    on_any_changed();
    co_return result<void>();
  }
  changes_in_reading_ = std::exchange(remote_changes_, {});
  const auto keys =
      std::ranges::to<std::vector>(changes_in_reading_ | std::views::keys);
  const common::numbered_step read = [&](std::size_t at) -> async<void> {
    if (!core_.has_read(keys[at].space)) {
      on_any_changed();
      co_return result<void>();
    }
    const auto read_at = now();
    const auto listed = co_await remote_.read(keys[at]);
    changes_in_reading_.erase(keys[at]);
    if (!listed && is_outage(listed.error()))
      co_return std::unexpected(listed.error());
    observe_muster();
    if (listed)
      core_.observe_remote(keys[at], *listed, read_at, now());
    else
      on_any_changed();
    wake_writers();
    co_return result<void>();
  };
  const auto done =
      co_await common::run_limited(keys.size(), parallel_requests, read);
  changes_in_reading_.clear();
  if (!done)
    note_outage();
  co_return done;
}

async<void> service_sync::watch_services(round_type& /*round*/) {
  const auto spaces = service_namespaces(state_.bridge);
  const auto done = co_await remote_.watch_services(spaces, *this);
  if (!done)
    note_outage();
  co_return done;
}

async<void> service_sync::watch_instances(round_type& /*round*/) {
  const auto done = co_await remote_.watch_instances(*this);
  state_.wake(scan_job);
  co_return done;
}

async<void> service_sync::store_imports(round_type& round) {
  observe_muster();
  const auto steps = core_.plan_imports(now(), imported_instances_max);
  const records stored(round);
  auto& writes = state_.counters->muster_writes;
  if (std::ranges::any_of(steps, [](const import_step& step) {
        return step.copies.has_value();
      }))
    ++writes;
  auto done = co_await imports_.write_copies(stored, steps);
  for (const auto& step : steps) {
    if (done) {
      writes += step.to_disable.size() + step.to_enable.size();
      done = co_await imports_.write_overrides(stored, step);
    }
    core_.finish(step, failure_of(done), now());
  }
  wake_at(round, core_.next_import());
  while (core_.held_services() != stored_holds_)
    MUSTER_CO_TRY(co_await stored.store_holds(
        state_.bridge, core_.held_services(), stored_holds_));
  co_return result<void>();
}

async<void> service_sync::write_exports(round_type& round) {
  observe_muster();
  if (const auto due = core_.next_export(); !due || *due > now()) {
    wake_at(round, due);
    co_return result<void>();
  }
  // A leader that was cut off or paused must not act on its outdated view.
  const auto leader = records(round).partition();
  MUSTER_CO_TRY(co_await leader.barrier());
  if (round.is_superseded())
    co_return result<void>();
  observe_muster();
  const auto plan = core_.plan_exports(now(), export_steps_max);
  if (core_.held_services() != stored_holds_)
    state_.wake(import_job);
  for (const auto& key : plan.reads)
    on_service_changed(key);
  result<void> reached;
  const common::numbered_step write = [&](std::size_t at) -> async<void> {
    const auto& step = plan.steps[at];
    auto done = reached;
    if (done) {
      ++state_.counters->remote_writes;
      auto pending = step.is_removal ? remote_.remove(write_of(step))
                                     : remote_.put(write_of(step));
      done = co_await std::move(pending);
    }
    if (!done && is_outage(done.error()))
      reached = done;
    core_.finish(step, failure_of(done), now());
    co_return result<void>();
  };
  MUSTER_CO_TRY(co_await common::run_limited(plan.steps.size(),
                                             parallel_requests, write));
  if (!reached)
    note_outage();
  wake_at(round, core_.next_export());
  co_return reached;
}

std::vector<export_step>
service_sync::exports_without_leader(const service_key& key) const {
  std::vector<export_step> live;
  for (const auto& [where, original] :
       local_originals(state_.context.node(), state_.bridge, key))
    if (original.healthy)
      live.push_back({key, original});
  return live;
}

async<void> service_sync::send_heartbeats(round_type& round) {
  const bool leads = round.term() != 0;
  if (leads && spaces_.empty()) {
    round.wake_after(milliseconds{1'000});
    co_return result<void>();
  }
  auto keys = core_.services();
  if (!leads) {
    const auto leader = records(round).partition();
    const auto reached = co_await leader.barrier();
    for (const auto& space : service_namespaces(state_.bridge))
      if (!reached)
        for (const auto& slot : round.node().services().in_space(space))
          keys.push_back(slot->key());
  }
  std::string refusal;
  const common::numbered_step renew = [&](std::size_t at) -> async<void> {
    const auto live =
        leads ? core_.live_exports(keys[at]) : exports_without_leader(keys[at]);
    for (const auto& step : live) {
      ++state_.counters->heartbeats;
      const auto write = write_of(step);
      const auto done = co_await remote_.send_heartbeat(write);
      if (!done && is_outage(done.error()))
        co_return done;
      // An expired copy is written again, and a persistent one never expires.
      if (!done && done.error().code != errc::not_found
          && done.error().code != errc::already_exists)
        refusal = done.error().message;
    }
    co_return result<void>();
  };
  round.wake_after(heartbeat_interval);
  MUSTER_CO_TRY(
      co_await common::run_limited(keys.size(), parallel_requests, renew));
  heartbeat_refusal_ = std::move(refusal);
  co_return result<void>();
}

async<void> service_sync::renew_on(std::shared_ptr<remote_system> server) {
  const auto keys = core_.services();
  const common::numbered_step renew = [&](std::size_t at) -> async<void> {
    const auto live = core_.live_exports(keys[at]);
    for (const auto& step : live) {
      const auto write = write_of(step);
      if (const auto done = co_await server->registry()->send_heartbeat(write);
          !done && is_outage(done.error()))
        co_return done;
    }
    co_return result<void>();
  };
  co_return co_await common::run_limited(keys.size(), parallel_requests, renew);
}

async<void> service_sync::count_consumers(round_type& round) {
  const auto started = now();
  const auto keys = core_.services();
  std::map<service_key, std::uint32_t> consumers;
  for (const auto& key : keys) {
    const auto count = co_await remote_.count_consumers(key);
    if (!count && is_outage(count.error()))
      co_return std::unexpected(count.error());
    if (const auto known = count.value_or(std::nullopt))
      consumers[key] = *known;
    else if (count)
      break;
  }
  consumers_ = std::move(consumers);
  round.wake_after(
      std::max(consumer_count_interval + std::ssize(keys) * pause_per_count,
               9 * (now() - started)));
  co_return result<void>();
}

async<bool> service_sync::remove_exports() {
  std::vector<copy_write> copies;
  const auto spaces = service_namespaces(state_.bridge);
  for (const auto& space : spaces) {
    const auto listing = co_await remote_.read_all(space);
    MUSTER_CO_TRY(listing);
    for (const auto& [key, instances] : *listing)
      for (const auto& listed : instances)
        if (is_exported_by(listed, state_.bridge.id()))
          copies.push_back({key, listed});
  }
  const common::numbered_step remove = [&](std::size_t at) {
    ++state_.counters->remote_writes;
    return remote_.remove(copies[at]);
  };
  MUSTER_CO_TRY(
      co_await common::run_limited(copies.size(), parallel_requests, remove));
  MUSTER_CO_TRY(co_await remote_.clean_up());
  co_return copies.empty();
}

milliseconds service_sync::unread_for(const service_key& key) const {
  auto since = unscanned_since_.value_or(now());
  for (const auto* changes : {&remote_changes_, &changes_in_reading_})
    if (const auto found = changes->find(key); found != changes->end())
      since = std::min(since, found->second);
  return now() - since;
}

bool service_sync::has_read_all() const {
  return spaces_.size() == service_namespaces(state_.bridge).size();
}

void service_sync::describe(wire::BridgeStatus& status,
                            std::string_view filter) const {
  if (!heartbeat_refusal_.empty())
    add_problem(status, "heartbeats",
                "copies will expire, because " + heartbeat_refusal_);
  status.set_unfinished_confirmations(status.unfinished_confirmations()
                                      + core_.unfinished_confirmations());
  auto summaries = core_.summarize(now());
  std::ranges::stable_partition(summaries, [this](const auto& summary) {
    const auto consumers = consumers_.find(summary.service);
    return summary.remote_providers > 0
           || (consumers != consumers_.end() && consumers->second > 0);
  });
  bool knows_consumers = has_read_all();
  std::uint32_t all_consumers = 0;
  std::uint32_t remote_providers = 0;
  std::uint32_t muster_providers = 0;
  for (const auto& summary : summaries) {
    const auto& key = summary.service;
    wire::ServiceStatus row;
    row.set_remote_providers(summary.remote_providers);
    row.set_muster_providers(summary.muster_providers);
    row.set_lag_ms(static_cast<std::uint32_t>(
        std::max(summary.lag, unread_for(key)).count()));
    if (const auto found = consumers_.find(key); found != consumers_.end())
      row.set_remote_consumers(found->second);
    knows_consumers = knows_consumers && row.has_remote_consumers();
    all_consumers += row.remote_consumers();
    remote_providers += summary.remote_providers;
    muster_providers += summary.muster_providers;
    status.set_lag_ms(std::max(status.lag_ms(), row.lag_ms()));
    const auto name = text_of(key);
    add_held(status, name, summary.held);
    for (const auto& problem : summary.problems)
      add_problem(status, name, problem);
    if (!name.contains(filter))
      continue;
    status.set_service_count(status.service_count() + 1);
    if (status.services_size() == listed_services_max)
      continue;
    row.set_space(key.space);
    row.set_group(key.group);
    row.set_service(key.service);
    *status.add_services() = std::move(row);
  }
  if (!has_read_all())
    return;
  status.set_remote_providers(remote_providers);
  status.set_muster_providers(muster_providers);
  if (knows_consumers)
    status.set_remote_consumers(all_consumers);
}

} // namespace muster::bridge
