#include "protocols/apis/bridge/sync/running_bridge.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include <spdlog/spdlog.h>

#include "actors/core/model/bridge/domain.hpp"
#include "actors/core/model/table.hpp"
#include "actors/support/accounts/random.hpp"
#include "protocols/apis/bridge/sync/blockers.hpp"
#include "protocols/apis/bridge/sync/verification.hpp"

namespace muster::bridge {

namespace {

/// A restarted registry gets its copies back as soon as it responds.
constexpr jobs::timing eager{.spacing = milliseconds{20},
                             .retry_min = milliseconds{200},
                             .retry_max = milliseconds{500}};
constexpr jobs::timing continuous{.interval = milliseconds{100},
                                  .spacing = milliseconds{100}};
constexpr jobs::timing each_second{.interval = milliseconds{1'000},
                                   .spacing = milliseconds{1'000}};
constexpr jobs::timing discovery{.interval = milliseconds{3'000}};
constexpr jobs::timing surveying{.interval = milliseconds{3'000},
                                 .retry_min = milliseconds{200},
                                 .retry_max = milliseconds{1'000}};
constexpr milliseconds cut_off_heartbeat_interval{30'000};
/// The pause before the first verification, and after one that has failed.
constexpr milliseconds early_verification{60'000};

} // namespace

running_bridge::running_bridge(bridge_state state, std::uint64_t term)
    : state_(std::move(state)), term_(term),
      run_id_(accounts::random_letters("0123456789abcdef", 12)),
      survey_(state_.context, state_.bridge, state_.stopping.get_token()),
      stored_identity_(survey_.judge().identity()) {
  if (state_.bridge.system() == wire::NACOS)
    survey_.follow_moves();
  state_.wake = [this](std::string_view name) {
    if (const auto job = jobs_.find(name); job != jobs_.end())
      job->second->wake();
  };
}

void running_bridge::add_job(std::string_view name, round_function work,
                             jobs::timing timing, jobs::scope scope) {
  const std::string own_name(name);
  auto& job = jobs_[own_name] = std::make_unique<frontend::job>(
      state_.context.jobs,
      api::job_spec{.name = "bridge-" + state_.bridge.name() + '/' + own_name,
                    .scope = scope,
                    .timing = timing,
                    .integration = jobs::integration::bridges});
  // The job's actor may drop this function on its own thread, so it must not
  // own an object that belongs to ours.
  job->start(
      [weak = weak_from_this(), own_name,
       run = std::move(work)](frontend::job_round& round) {
        return run_round(weak.lock(), own_name, run, round);
      },
      state_.context.thread);
}

boost::asio::awaitable<bool>
running_bridge::run_round(std::shared_ptr<running_bridge> self,
                          std::string name, round_function work,
                          frontend::job_round& round) {
  if (!self || round.term() != self->term_)
    co_return true;
  auto& state = self->state_;
  const auto started = state.context.now();
  const auto done = co_await work(round);
  if (state.stopping.stop_requested())
    co_return true;
  const bool was_healthy = state.failures.empty();
  if (done) {
    state.failures.erase(name);
    // The round that receives pushes does not end while it works.
    if (self->services_ && kind_of(state.bridge.system()).has_optional_pushes
        && state.remote->registry()->sees_all_changes())
      state.failures.erase(std::string(service_sync::pushes_job));
    if (!was_healthy && state.failures.empty())
      spdlog::info("bridge {} works again", state.bridge.name());
    co_return true;
  }
  const bridge_state::failure first{{}, started};
  state.failures.try_emplace(name, first).first->second.message =
      done.error().message;
  if (was_healthy)
    spdlog::warn("bridge {} failed and will retry: {}", state.bridge.name(),
                 done.error().message);
  co_return false;
}

void running_bridge::add_service_jobs(service_sync& services) {
  const auto round_of = [&services](auto member) {
    return std::bind_front(member, &services);
  };
  add_job(service_sync::scan_job, round_of(&service_sync::scan), eager);
  add_job(service_sync::read_job, round_of(&service_sync::read_changed), eager);
  add_job(service_sync::import_job, round_of(&service_sync::store_imports),
          eager);
  add_job(service_sync::export_job, round_of(&service_sync::write_exports),
          eager);
  add_job("watch-services", round_of(&service_sync::watch_services),
          continuous);
  add_job(service_sync::pushes_job, round_of(&service_sync::watch_instances),
          continuous);
  add_job("consumers", round_of(&service_sync::count_consumers));
}

void running_bridge::start() {
  const auto& bridge = state_.bridge;
  if (bridge.phase() == wire::Bridge::DETACHED)
    return;
  auto remote = state_.context.connect(bridge, state_.stopping.get_token());
  if (!remote) {
    state_.failures["connect"] = {remote.error().message, state_.context.now()};
    return;
  }
  state_.remote = std::move(*remote);
  if (!bridge.skips_services())
    services_ = std::make_unique<service_sync>(state_);
  if (!bridge.skips_configs() && bridge.phase() == wire::Bridge::ACTIVE)
    entries_ = std::make_unique<entry_sync>(state_);
  if (term_ != 0)
    spdlog::info("this node is responsible for the bridge {}", bridge.name());
  add_job("servers", std::bind_front(&running_bridge::survey_servers, this),
          surveying);
  if (services_ && bridge.phase() == wire::Bridge::ACTIVE
      && state_.remote->registry()->needs_heartbeats())
    add_job("heartbeats",
            std::bind_front(&service_sync::send_heartbeats, services_.get()),
            {}, jobs::scope::every_node);
}

void running_bridge::start_copying() {
  if (state_.bridge.phase() == wire::Bridge::REMOVING)
    return add_job("detach", std::bind_front(&running_bridge::detach, this),
                   each_second);
  add_job("scopes", std::bind_front(&running_bridge::discover_scopes, this),
          discovery);
  if (state_.context.verify_interval != milliseconds{0})
    add_job("verify", std::bind_front(&running_bridge::verify_regularly, this));
  if (services_)
    add_service_jobs(*services_);
  if (services_ && state_.remote->registry()->needs_heartbeats())
    add_job("cut-off-servers",
            std::bind_front(&running_bridge::renew_on_cut_off_servers, this),
            {.interval = cut_off_heartbeat_interval});
  if (!entries_)
    return;
  add_job("entries", std::bind_front(&entry_sync::compare, entries_.get()));
  add_job("listeners",
          std::bind_front(&entry_sync::count_listeners, entries_.get()));
}

async<void> running_bridge::survey_servers(frontend::job_round& round) {
  const auto bridge = state_.bridge;
  const auto surveyed = co_await survey_.run(bridge, *state_.remote);
  if (services_
      && !std::ranges::contains(survey_.judge().verdicts(),
                                server_standing::good,
                                &server_verdict::standing))
    services_->note_total_outage();
  MUSTER_CO_TRY(surveyed);
  if (state_.stopping.stop_requested())
    co_return result<void>();
  const auto server = state_.remote->endpoint().server_in_use();
  const bool has_switched = std::exchange(server_in_use_, server) != server;
  if (!std::exchange(is_copying_, true))
    start_copying();
  else if (has_switched && services_)
    services_->note_outage();
  const records stored(round);
  co_return co_await survey_.store_identity(stored, bridge, stored_identity_);
}

/// Such a server would let the copies expire, and delete them from the others
/// when it returns.
async<void>
running_bridge::renew_on_cut_off_servers(frontend::job_round& /*round*/) {
  const auto servers = survey_.cut_off();
  for (const auto& server : servers)
    std::ignore = co_await services_->renew_on(server);
  co_return result<void>();
}

async<void> running_bridge::verify_regularly(frontend::job_round& round) {
  const auto& context = state_.context;
  const auto early = std::min(context.verify_interval, early_verification);
  verify_at_ = verify_at_.value_or(context.now() + early);
  // Members of older versions cannot be asked.
  if (!context.has_faithful_commands())
    verify_at_ = context.now() + early;
  if (context.now() >= *verify_at_) {
    const auto bridge = state_.bridge;
    const verification_request request{.is_background = true};
    wire::Report report;
    const auto done = co_await verify_bridge(
        context, bridge, state_.stopping.get_token(), request, report);
    if (!done)
      add_problem(report, bridge.name(), done.error().message);
    verify_at_ =
        context.now()
        + (report.problem_count() > 0 ? early : context.verify_interval);
    verified_ = std::move(report);
  }
  round.wake_after(*verify_at_ - context.now());
  co_return result<void>();
}

void running_bridge::stop() {
  state_.stopping.request_stop();
  jobs_.clear();
}

bool running_bridge::update(const wire::Bridge& bridge, std::uint64_t term) {
  const auto& known = state_.bridge;
  if (term != term_ || bridge.phase() != known.phase()
      || to_bytes(bridge.connection()) != to_bytes(known.connection()))
    return false;
  // An operator has accepted another system at the same URLs.
  if (!bridge.identity().empty()
      && std::ranges::none_of(bridge.identity(), [this](const auto& member) {
           return survey_.judge().identity().contains(member);
         }))
    return false;
  state_.bridge = bridge;
  if (services_)
    services_->on_any_changed();
  if (entries_) {
    entries_->invalidate();
    state_.wake("entries");
  }
  return true;
}

wire::BridgeStatus running_bridge::confirm(std::string_view subject) {
  wire::BridgeStatus released;
  released.set_run_id(run_id_);
  if (services_)
    services_->confirm(subject, released);
  if (entries_) {
    entries_->confirm(subject, released);
    state_.wake("entries");
  }
  if (released.held_removals() > 0)
    spdlog::info("bridge {} carries out {} held changes that were confirmed",
                 state_.bridge.name(), released.held_removals());
  return released;
}

async<void> running_bridge::discover_scopes(frontend::job_round& round) {
  if (round.is_first() || !state_.failures.empty()) {
    auto version = co_await state_.remote->check();
    MUSTER_CO_TRY(version);
    version_ = std::move(*version);
  }
  if (!state_.bridge.discovers_scopes())
    co_return result<void>();
  const auto names = co_await state_.remote->list_scopes();
  MUSTER_CO_TRY(names);
  listed_scopes_ = *names;
  const records stored(round);
  const auto check_scope = kind_of(state_.bridge.system()).check_scope;
  for (const auto& name : *names) {
    if (model::bridge_domain::covers(state_.bridge, name)
        || refused_scopes_.contains(name))
      continue;
    auto change = change_of(state_.bridge);
    change.mutable_add_scopes()->add_scopes()->set_name(name);
    auto done = check_scope(name, state_.context.environments);
    if (done)
      done = co_await stored.create_namespace(name);
    if (done)
      done = co_await stored.write(change);
    if (!done && is_outage(done.error()))
      co_return done;
    if (!done)
      refused_scopes_[name] = done.error().message;
  }
  co_return result<void>();
}

async<void> running_bridge::detach(frontend::job_round& round) {
  if (services_) {
    const auto is_clean = co_await services_->remove_exports();
    MUSTER_CO_TRY(is_clean);
    // The first list may lack the last copies that were written.
    if (!std::exchange(has_seen_no_copies_, *is_clean) || !*is_clean)
      co_return result<void>();
  }
  auto change = change_of(state_.bridge);
  change.set_phase(wire::Bridge::DETACHED);
  const records stored(round);
  co_return co_await stored.write(change);
}

void running_bridge::describe_state(wire::BridgeStatus& status) const {
  std::uint32_t outage_ms = 0;
  for (const auto& [job, failure] : state_.failures) {
    if (job == service_sync::pushes_job
        && kind_of(state_.bridge.system()).has_optional_pushes) {
      if (state_.failures.size() == 1)
        add_problem(status, "gRPC",
                    failure.message + ". Changes take up to 5 s longer");
      continue;
    }
    const auto age = state_.context.now() - failure.since;
    if (age.count() < outage_ms)
      continue;
    outage_ms = static_cast<std::uint32_t>(age.count());
    status.set_error(to_utf8(failure.message));
  }
  status.set_lag_ms(std::max(status.lag_ms(), outage_ms));
  for (auto& service : *status.mutable_services())
    service.set_lag_ms(std::max(service.lag_ms(), outage_ms));
  if (state_.context.is_suspended())
    status.set_state("suspended");
  else if (state_.bridge.phase() != wire::Bridge::ACTIVE)
    status.set_state("removing");
  else if (!status.error().empty())
    status.set_state("failing");
  else if ((services_ && !services_->has_read_all())
           || (entries_ && !entries_->has_read_all()))
    status.set_state("starting");
  else
    status.set_state("running");
}

wire::BridgeStatus running_bridge::describe(std::string_view filter) const {
  const auto& bridge = state_.bridge;
  wire::BridgeStatus status;
  status.set_name(bridge.name());
  status.set_id(bridge.id());
  status.set_run_id(run_id_);
  status.set_system(bridge.system());
  *status.mutable_urls() = bridge.connection().urls();
  status.set_version(to_utf8(version_));
  if (services_)
    services_->describe(status, filter);
  if (bridge.skips_services()) {
    status.set_remote_providers(0);
    status.set_muster_providers(0);
    status.set_remote_consumers(0);
  }
  if (entries_) {
    for (const auto& scope : scopes_and_parts(bridge)) {
      auto& row = *status.add_scopes();
      row.set_name(scope.name());
      row.set_writable(scope.writable());
    }
    entries_->describe(status);
  }
  for (const auto& [name, reason] : refused_scopes_)
    add_problem(status, name, "cannot add the namespace: " + reason);
  for (const auto& space :
       unlisted_namespaces(state_.context, bridge, listed_scopes_))
    add_skipped(status, space, unlisted_namespace_advice);
  describe_state(status);
  // The error of a bridge with one server says the same.
  if (status.error().empty() || bridge.connection().urls_size() > 1)
    survey_.add_problems(status);
  if (state_.remote && state_.remote->endpoint().has_slowed())
    add_problem(
        status, "requests",
        "the old system responds slowly, so the bridge reads less often");
  if (verified_) {
    status.set_difference_count(verified_->problem_count());
    *status.mutable_differences() = verified_->problems();
  }
  add_blockers(status);
  return status;
}

} // namespace muster::bridge
