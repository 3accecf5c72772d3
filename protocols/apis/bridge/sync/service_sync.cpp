#include "protocols/apis/bridge/sync/service_sync.hpp"

#include <algorithm>
#include <utility>

#include "actors/api/memory_rows.hpp"
#include "actors/core/catalog/mapping.hpp"
#include "actors/core/model/naming/tables.hpp"
#include "actors/core/model/sync/domain.hpp"
#include "protocols/base/async/run_all.hpp"
#include "protocols/frontend/store/instance_calls.hpp"
#include "protocols/frontend/store/naming_command.hpp"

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
constexpr std::size_t checks_tag = 1;

local_service local_state_of(const naming::service_view_ptr& view,
                             const catalog::table_snapshot_ptr& checks) {
  if (!view)
    return {};
  local_service local{originals_in(*view, checks), {}, view->version == 0};
  for (const auto& host : view->hosts)
    if (host->shown->metadata.contains(drain_mark_key))
      local.drained.insert(address_of(*host->shown));
    else if (host->is_synced()
             && (host->shown->enabled != host->registered->enabled
                 || host->shown->weight != host->registered->weight))
      local.edited.insert(address_of(*host->shown));
  return local;
}

void add_imports(pb::SyncChange& change, const import_step& step,
                 const instance_list& copies) {
  const auto& key = step.service;
  auto& service = *change.add_instances();
  service.set_object(key.space + '/' + key.group + "@@" + key.service);
  service.set_digest(step.digest);
  common::set_key(*service.mutable_service(), key);
  for (const auto& copy : copies) {
    pb::InstanceRecord record;
    common::fill_record(record, copy);
    auto& stored = *service.add_instances();
    stored.set_ip(record.ip());
    stored.set_port(record.port());
    stored.set_record(to_bytes(record));
  }
}

template <class Override>
void name_override(Override& command, const service_key& key,
                   const instance& original) {
  common::set_key(*command.mutable_key(), key);
  command.set_ip(std::string(original.ip));
  command.set_port(original.port);
  command.set_cluster(std::string(original.cluster));
}

copy_write write_of(const export_step& step) {
  return {step.service, step.copy, step.has_original};
}

std::string failure_of(const result<void>& done) {
  return done ? std::string() : done.error().message;
}

} // namespace

service_sync::service_sync(bridge_state& state)
    : watcher(state.context.watchers), state_(state),
      remote_(*state.remote->registry()),
      core_(state.bridge.id(), remote_.listing_delay()) {
  core_.note_start(state.context.started_at);
}

void service_sync::on_change(const frontend::row_change& change,
                             std::size_t tag) {
  if (tag == checks_tag)
    return wake_writers();
  const bool is_awake = !local_changes_.changed().empty();
  local_changes_.note(change);
  if (!is_awake)
    wake_writers();
}

void service_sync::on_service_changed(const service_key& key) {
  if (remote_changes_.empty())
    state_.wake(read_job);
  remote_changes_.insert(key);
}

void service_sync::on_any_changed() {
  if (!std::exchange(needs_scan_, true))
    state_.wake(scan_job);
}

void service_sync::note_outage() {
  core_.note_outage(now());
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

/// A service's view shows a warning only if it changes the weight.
void service_sync::observe_warnings() {
  const auto earlier =
      std::exchange(checks_, checks_to_copy(state_.context, state_.bridge));
  if (!checks_ || !earlier || checks_ == earlier)
    return;
  const auto warns = [](const catalog::instance* listed) {
    return listed != nullptr
           && catalog::status_of(*listed) == pb::CheckRecord::WARNING;
  };
  const auto note = [&](const catalog::instance* was,
                        const catalog::instance* is) {
    if (is == nullptr || warns(was) == warns(is))
      return;
    const auto key = catalog::parse_catalog_name(is->what->name());
    local_changes_.mark({std::string(key.space), std::string(key.group),
                         std::string(key.name)});
  };
  checks_->services().compare_with(
      earlier->services(),
      [&note](const catalog::service* was, const catalog::service* is) {
        catalog::visit_changed(was, is, note);
      });
}

void service_sync::observe_muster() {
  observe_warnings();
  const auto& node = state_.context.node();
  if (local_changes_.rescan(node))
    for (auto& key : core_.services())
      local_changes_.mark(std::move(key));
  for (const auto& key : local_changes_.take())
    if (spaces_.contains(key.space) && is_bridged(state_.bridge, key))
      core_.observe_local(
          key, local_state_of(common::view_of(node, key.view()), checks_),
          now());
}

async<void> service_sync::load_imports(const records& stored) {
  const auto entries = co_await stored.imports(state_.bridge);
  MUSTER_CO_TRY(entries);
  auto held = co_await stored.held_services(state_.bridge);
  MUSTER_CO_TRY(held);
  stored_holds_ = std::move(*held);
  core_.load_holds(stored_holds_);
  const auto source = source_of(state_.bridge.id());
  for (const auto& entry : *entries) {
    const auto key = model::to_service_key(entry.service());
    const auto view = common::view_of(state_.context.node(), key.view());
    if (!view || view->version == 0)
      co_return fail(errc::unavailable, text_of(key) + " is still loading");
    // The view lacks only copies that are hidden by an original.
    instance_list copies;
    for (const auto& host : view->hosts)
      if (host->registered->metadata.get(import_mark_key) == source)
        copies.push_back(*host->registered);
    core_.load_imports(key, copies, entry.digest());
  }
  watch(api::memory_rows::all_service_views());
  if (kind_of(state_.bridge.system()).has_warnings)
    watch(api::memory_rows::catalog_rules(), checks_tag);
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
    if (spaces_.insert(space).second)
      local_changes_.request_rescan();
    observe_muster();
    core_.observe_namespace(space, *listing, read_at, now());
    wake_writers();
  }
  // The pause limits the load on the remote side. A scan that an
  // outage has delayed says nothing about that load.
  scanned_at_ = now();
  earliest_scan_ = scanned_at_;
  if (!done || outage_at_ < started)
    earliest_scan_ += std::min(3 * (scanned_at_ - started), scan_pause_max);
  wake_at(round, earliest_scan_);
  last_scan_ = done;
  co_return done;
}

async<void> service_sync::read_changed(round_type& /*round*/) {
  const std::vector keys(remote_changes_.begin(), remote_changes_.end());
  remote_changes_.clear();
  if (remote_.prefers_read_all(keys.size())) {
    on_any_changed();
    co_return result<void>();
  }
  const common::numbered_step read = [&](std::size_t at) -> async<void> {
    if (!core_.has_read(keys[at].space)) {
      on_any_changed();
      co_return result<void>();
    }
    const auto read_at = now();
    const auto listed = co_await remote_.read(keys[at]);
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

/// An override outlasts its instance, so it is in place when the client moves.
async<void> service_sync::store_overrides(const records& stored,
                                          const import_step& step) {
  std::vector<pb::Command> commands;
  for (const auto& original : step.to_disable) {
    auto& put = *commands.emplace_back().mutable_override_put();
    name_override(put, step.service, original);
    put.set_metadata(pb::OverridePut::MERGE);
    put.mutable_record()->set_enabled(false);
    (*put.mutable_record()->mutable_metadata())[std::string(drain_mark_key)] =
        source_of(state_.bridge.id());
  }
  for (const auto& original : step.to_enable)
    name_override(*commands.emplace_back().mutable_override_remove(),
                  step.service, original);
  const auto target = stored.partition();
  for (const auto& command : commands) {
    ++state_.counters->muster_writes;
    MUSTER_CO_TRY(co_await target.write(command));
  }
  co_return result<void>();
}

async<void> service_sync::store_imports(round_type& round) {
  observe_muster();
  const auto steps = core_.plan_imports(now(), imported_instances_max);
  pb::SyncChange change;
  change.set_source(source_of(state_.bridge.id()));
  for (const auto& step : steps)
    if (step.copies)
      add_imports(change, step, *step.copies);
  const records stored(round);
  result<void> done;
  if (!change.instances().empty()) {
    ++state_.counters->muster_writes;
    const auto target = stored.partition();
    if (const auto outcome = co_await target.write<model::sync_domain>(change);
        !outcome)
      done = std::unexpected(outcome.error());
  }
  for (const auto& step : steps) {
    if (done)
      done = co_await store_overrides(stored, step);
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
  const auto local = local_state_of(
      common::view_of(state_.context.node(), key.view()), checks_);
  for (const auto& [where, original] : local.originals)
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
  round.wake_after(std::max(consumer_count_interval, 9 * (now() - started)));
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
    row.set_lag_ms(static_cast<std::uint32_t>(summary.lag.count()));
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
