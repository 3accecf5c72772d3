#include "actors/node/application.hpp"

#include <algorithm>
#include <atomic>
#include <filesystem>
#include <functional>
#include <iterator>
#include <optional>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include <spdlog/spdlog.h>

#include "actors/core/base/atomic_ptr.hpp"
#include "actors/core/base/text.hpp"
#include "actors/core/catalog/names.hpp"
#include "actors/core/cluster/members.hpp"
#include "actors/node/accounts.hpp"
#include "actors/node/audit.hpp"
#include "actors/node/certificates.hpp"
#include "actors/node/credentials.hpp"
#include "actors/node/database/config_seed.hpp"
#include "actors/node/database/database_mirror.hpp"
#include "actors/node/descriptors.hpp"
#include "actors/node/encryption.hpp"
#include "actors/node/front_ends/front_end.hpp"
#include "actors/node/interfaces.hpp"
#include "actors/node/join/join_setup.hpp"
#include "actors/node/join/leaving.hpp"
#include "actors/node/join/security_settings.hpp"
#include "actors/node/limits.hpp"
#include "actors/node/monitoring/access_files.hpp"
#include "actors/node/monitoring/process_metrics.hpp"
#include "actors/node/next_steps.hpp"
#include "actors/node/node_metrics.hpp"
#include "actors/node/oidc.hpp"
#include "actors/node/own_data.hpp"
#include "actors/node/security/account_monitor.hpp"
#include "actors/node/security/anonymous_access.hpp"
#include "actors/node/security/certificate_monitor.hpp"
#include "actors/node/security/exposure.hpp"
#include "actors/node/settings/host_resources.hpp"
#include "actors/node/settings/logging.hpp"
#include "actors/node/settings/modules.hpp"
#include "actors/node/startup_signals.hpp"
#include "actors/node/tracing.hpp"
#include "actors/node/version/version.hpp"
#include "actors/runtime/node/node.hpp"
#include "actors/support/breakers/breaker.hpp"
#include "protocols/apis/admin/database.hpp"
#include "protocols/apis/admin/suspension.hpp"
#include "protocols/base/async/io_pool.hpp"
#include "protocols/base/metrics/metrics.hpp"
#include "protocols/frontend/auth/oidc_log_in.hpp"
#include "storage/journal/generations.hpp"

namespace muster {

namespace {

/// Longest wait for the stored log to be applied.
constexpr auto start_timeout = std::chrono::minutes(5);
/// The same if partition 0 is damaged, which may keep the node from loading it.
constexpr auto damaged_start_timeout = std::chrono::seconds(10);

storage::engine_options engine_of(const settings& s,
                                  const cluster::start_plan& plan,
                                  storage::environment_factory environment) {
  storage::engine_options o;
  o.data = data_of(s, plan);
  o.block_cache_bytes = s.storage.block_cache_bytes;
  o.write_buffer_bytes = s.storage.write_buffer_bytes;
  o.row_cache_bytes = s.memory.row_cache_bytes;
  o.environment = std::move(environment);
  return o;
}

cluster::member member_of(const cluster::placed_member& who,
                          const settings& s) {
  const auto port = [&](std::uint32_t offset) {
    return static_cast<std::uint16_t>(who.at.port + offset);
  };
  return {.id = who.id,
          .host = who.at.host,
          .http_port = who.at.port,
          .sdk_port = port(s.grpc.port_offset),
          .cluster_port = port(cluster_port_offset)};
}

cluster::placement_wishes wishes_of(const settings& s) {
  const auto& own = s.cluster;
  return {.weight = parse_number<double>(own.locality_weight).value_or(1),
          .replicas = parse_number<std::uint32_t>(own.replicas).value_or(3),
          .prefers_to_lead = !own.leader_zone.empty()
                             && (own.leader_zone == own.zone
                                 || own.leader_zone == own.datacenter),
          .gathers_leaders = own.leaders == "together"};
}

/// Two workers split a cluster's batches, and each half needs its own messages
/// and syncs. That costs more than the second worker gains on a few CPUs.
std::size_t state_workers_of(const settings& s, bool is_member) {
  if (s.storage.state_workers != 0)
    return s.storage.state_workers;
  return is_member && usable_cpus() < 4 ? 1 : 2;
}

runtime::cluster_options cluster_of(const settings& s,
                                    const cluster::start_plan& plan) {
  runtime::cluster_options o;
  o.address = s.server.address;
  o.self = member_of(*plan.self, s);
  o.self.datacenter = s.cluster.datacenter;
  o.self.region = s.cluster.region;
  o.self.zone = s.cluster.zone;
  o.self.wishes = wishes_of(s);
  for (const auto& each : plan.others)
    o.peers.push_back(member_of(each, s));
  o.moved = plan.moved;
  // An empty directory gets the ID of its address. Restored or standalone data
  // has a random one, and may always become a cluster.
  o.may_found = s.cluster.initial_state != "existing"
                || o.self.id != cluster::id_of(o.self.host, o.self.http_port);
  o.security = security_settings_of(s);
  o.failures_max = s.cluster.failures_max;
  o.times.election_after = s.cluster.election_timeout;
  o.times.heartbeat_every =
      std::min(o.times.heartbeat_every, s.cluster.election_timeout / 5);
  o.fitness.link_silence =
      std::max(o.fitness.link_silence, s.cluster.election_timeout);
  o.placement.replace_after = s.cluster.replace_after;
  o.placement.removal_delay = s.cluster.removal_delay;
  o.comparisons.rules.every = s.cluster.compare_every;
  return o;
}

runtime::node_options node_of(const settings& s, node_id self,
                              const cluster::start_plan& plan) {
  runtime::node_options o;
  if (plan.self)
    o.cluster = cluster_of(s, plan);
  o.facts.version = std::string(version());
  o.facts.advertised_ip = !s.server.ip.empty() ? s.server.ip
                          : plan.self          ? plan.self->at.host
                                               : s.server.address;
  o.facts.http_port = s.server.port;
  o.facts.sdk_port = s.sdk_port();
  o.facts.standalone = !plan.self;
  o.facts.partitions = s.storage.partitions;
  o.self = self;
  o.naming.push_merge = s.naming.push_delay;
  o.naming.push_bytes_per_second = s.naming.push_bytes_per_second;
  for (const auto* spec : module_specs()) {
    if (spec->share_catalog == nullptr)
      continue;
    const auto sharing = spec->share_catalog(s);
    o.naming.services_show_catalog = sharing.services_show_catalog;
    o.naming.catalog_shows_services = sharing.catalog_shows_services;
    o.runs_catalog_checks = sharing.runs_checks;
    o.naming.catalog_tags = sharing.tags;
    o.naming.catalog_spaces = catalog::read_tags(sharing.namespaces);
  }
  o.naming.service.remote = naming::remote_use_named(s.naming.remote_use)
                              .value_or(naming::remote_use::failover);
  o.naming.service.expire_instances = s.naming.expire_instances;
  o.naming.service.empty_kept = s.naming.empty_service_expire;
  o.naming.service.forget_empty = s.naming.empty_service_auto_clean;
  o.naming.service.override_kept = s.naming.metadata_expire;
  o.naming.service.client_kept = s.naming.client_expire;
  o.naming.idle_before_probe = s.grpc.connection_stale;
  o.naming.unused_before_probe = 3 * s.grpc.connection_stale;
  o.naming.config_push_tries_max = s.config.push_retries_max;
  o.housekeeping.history_kept = std::chrono::days(s.config.retention_days);
  o.housekeeping.history_rows_max = s.config.retention_count;
  o.housekeeping.compact_after_entries = s.storage.snapshot_threshold;
  o.config_cache_bytes = s.storage.config_cache_bytes;
  o.state_workers = state_workers_of(s, o.cluster.has_value());
  o.scheduler_threads = std::max(1U, usable_cpus() / 2);
  o.connections_max = s.grpc.connections_max;
  o.set_log_level = &logging::set_level;
  return o;
}

/// How ephemeral instances are kept for the next process, in `file`. A node that
/// cannot keep them runs all the same.
runtime::journal_settings
journal_of(const settings& s, std::unique_ptr<storage::generations>& file) {
  const auto place = std::filesystem::path(s.storage.data_dir) / "ephemeral";
  if (s.naming.restore_within.count() == 0) {
    // Else it would be taken for what was known last, once this is set again.
    std::error_code ec;
    std::filesystem::remove_all(place, ec);
  } else if (auto opened = storage::generations::open(place)) {
    file = std::move(*opened);
  } else {
    spdlog::warn("cannot save ephemeral instances, so they will not be "
                 "restored after a restart: {}",
                 opened.error().message);
  }
  runtime::journal_settings out;
  out.file = file.get();
  out.absence_max = s.naming.restore_within;
  return out;
}

/// The image's entrypoint sets this variable if the data directory does not
/// outlive the container.
void warn_of_temporary_storage(const settings& s, const std::string& node,
                               common::metrics_registry& metrics) {
  for (const auto& [name, place] : read_environment(environ)) {
    if (name != "CONTAINER_TEMPORARY_STORAGE" || place.empty())
      continue;
    auto text = "the data directory " + s.storage.data_dir;
    text.append(" of ").append(node).append(" is ").append(place);
    text += ", so its data is lost when the container or pod is replaced, even "
            "with a SQL mirror. Mount a named volume or a persistent volume "
            "claim there";
    spdlog::warn("{}", text);
    metrics.add_warnings([text](auto& to) {
      to.push_back({"data_not_persistent", text});
    });
  }
}

/// Of files and directories that do not go with the settings: these are wrong,
/// and trying again is no use.
std::unexpected<error> as_settings_error(error why) {
  if (why.code == errc::failed_precondition)
    why.code = errc::invalid_argument;
  return std::unexpected(std::move(why));
}

} // namespace

/// Members in the order of their start; destroyed in the reverse one.
struct application::parts {
  explicit parts(const settings& s) : chosen(s) {}

  /// What only a member of a cluster needs.
  result<void> equip(runtime::cluster_options& options) {
    auto own = peer_credentials(chosen, options.self.host);
    if (!own)
      return as_settings_error(own.error());
    options.tls = tls = std::move(*own);
    if (auto done = remember_in(engine->directory(), options); !done)
      return done;
    return set_up_joining(chosen, engine->directory(), options);
  }

  /// Those that clients are shown, if there are any.
  result<void> read_certificates() {
    for (const auto& [read, into] : {std::pair{&muster::http_tls, &http_tls},
                                     {&muster::sdk_tls, &sdk_tls}}) {
      auto context = read(chosen);
      if (!context)
        return as_settings_error(context.error());
      *into = std::move(*context);
    }
    return {};
  }

  /// `s` has the paths from which the current certificates were read. A reload
  /// that turns TLS off leaves the previous ones in use.
  void track_certificates(const settings& s) {
    if (tls && s.cluster.has_tls())
      certificates->track("cluster", *tls->context(), s.cluster.tls_certificate,
                          s.cluster.tls_ca);
    if (http_tls && s.tls.is_on())
      certificates->track("http", *http_tls->current(), s.tls.certificate,
                          s.tls.ca);
    if (const auto sdk = s.tls_of_sdk(); sdk_tls && sdk.is_on())
      certificates->track("sdk", *sdk_tls->current(), sdk.certificate, sdk.ca);
    certificates->log_warnings();
  }

  /// For warnings, which the status shows for all members together.
  std::string own_address() const {
    const auto& facts = node->facts();
    return cluster::address_text(facts.advertised_ip, facts.http_port);
  }

  void monitor_certificates() {
    certificates =
        std::make_shared<certificate_monitor>(own_address(), system_clock());
    track_certificates(chosen);
    metrics->add(certificates);
    metrics->add_warnings([source = certificates](auto& to) {
      std::ranges::move(source->warnings(), std::back_inserter(to));
    });
  }

  result<void> open_stores(storage::engine_options options,
                           const cluster::start_plan& plan) {
    options.has_peers = [this, had_peers = !plan.others.empty()] {
      const auto* running = started_node.load();
      return running ? running->members()->all.size() > 1 : had_peers;
    };
    key_file = key_file_of(chosen);
    auto sealing = sealing_of(key_file.get());
    if (!sealing)
      return std::unexpected(sealing.error());
    options.sealing = std::move(*sealing);
    auto opened = storage::engine::open(options);
    if (!opened)
      return as_settings_error(opened.error());
    engine = std::move(*opened);
    if (const auto* keys = engine->sealing()) {
      report_keys(*keys);
      key_figures = encryption_metrics(*keys);
    }
    return {};
  }

  void recognise_clients(const common::authenticator_settings& accounts,
                         std::vector<oidc_parts> providers) {
    authn = std::make_shared<common::authenticator>(accounts, *node);
    for (auto& provider : providers)
      oidc.push_back(std::make_shared<common::oidc_log_in>(
          std::move(provider.from), std::move(provider.by), *authn,
          node->time()));
  }

  void limit_clients() {
    traffic = traffic_control_of(chosen);
    limit_rules.emplace(chosen.storage.data_dir, traffic);
    metrics->add(traffic);
    warn_of_overload(*metrics, own_address(), traffic);
  }

  void keep_audit_log() {
    audit = open_audit(chosen, node->time(),
                       [this] { return node->is_time_confirmed(); });
    if (!audit)
      return;
    audit_figures = audit_metrics(audit);
    metrics->add(audit_figures);
  }

  result<void> start_node() {
    mirror =
        make_database_mirror(chosen, *node, engine->logs(), engine->tables());
    auto prepared = config_seed::prepare(chosen, *node, *engine);
    if (!prepared)
      return std::unexpected(prepared.error());
    seed = std::move(*prepared);
    MUSTER_TRY(node->start());
    started_node = node.get();
    return {};
  }

  /// Waits until a standalone node has applied everything that is stored.
  result<void> wait_for_stored_data() const {
    constexpr std::chrono::seconds step{1};
    std::chrono::seconds damaged_for{0};
    for (std::chrono::seconds waited{0}; waited < start_timeout;
         waited += step) {
      if (node->wait_serving(step))
        return {};
      if (const auto why = too_old.load())
        return std::unexpected(*why);
      const auto damage = engine->known_damage();
      if (damage.unreadable.contains(partition_id{0})
          && (damaged_for += step) >= damaged_start_timeout)
        return fail(errc::data_loss, damage.cause);
    }
    return fail(errc::unavailable, "timed out loading the stored data");
  }

  void report_damage() {
    metrics->add_value(
        "muster_storage_damage_total",
        "Times that this process has found damage in its Raft log or tables",
        "counter", [&stores = *engine] {
          return static_cast<double>(stores.known_damage().found);
        });
    metrics->add_warnings([&stores = *engine,
                           address = own_address()](auto& to) {
      if (const auto text = stores.damage_warning(); !text.empty())
        to.push_back({"replica_damaged",
                      address + " has found damaged data: " + text});
    });
  }

  void keep_mirror() {
    if (!mirror)
      return;
    metrics->add(mirror);
    metrics->add_warnings([source = mirror](std::vector<common::warning>& to) {
      source->add_warnings(to);
    });
    mirror->start({*node, node->job_host(), *pool});
  }

  admin::database_control mirror_control() const {
    if (!mirror)
      return {};
    return std::bind_front(&database_mirror::control, mirror);
  }

  /// Logs the exposure report, and returns its source for the console.
  std::function<std::string()> publish_exposure() {
    auto report = report_exposure(chosen, node_tables_of(chosen), !node->facts().standalone);
    for (const auto& each : report.apis)
      spdlog::info("exposure ({}): {}", report.mode, describe_exposure(each));
    for (const auto& each : report.warnings)
      spdlog::warn("{}", each);
    if (switches_of(chosen).any()
        || !chosen.security.initial_admin_password.text.empty())
      monitor = std::make_shared<account_monitor>(*node, *pool, chosen, audit);
    return [fixed = std::move(report), source = monitor] {
      return exposure_json(fixed, source ? source->warnings()
                                         : std::vector<std::string>{});
    };
  }

  /// They are closed yet.
  void create_front_ends() {
    metrics = std::make_shared<common::metrics_registry>();
    node_figures = node_metrics(*node);
    metrics->add(node_figures);
    metrics->add_warnings([&member = *node](std::vector<common::warning>& to) {
      for (auto& each : member.warnings())
        to.push_back({std::move(each.code), std::move(each.message)});
    });
    process_figures = process_metrics(chosen.storage.data_dir);
    metrics->add(process_figures);
    access_log = open_access_log(chosen, node->time(),
                                 [this] { return node->is_time_confirmed(); });
    metrics->add(access_log);
    metrics->add(tracing);
    metrics->add(key_figures);
    monitor_certificates();
    metrics->add_warnings(external_system_warnings(own_address()));
    report_damage();
    warn_of_temporary_storage(chosen, own_address(), *metrics);
    limit_clients();
    keep_audit_log();
    suspension = admin::follow_suspension({*node, node->job_host(), *pool},
                                          engine->tables(), *metrics);
    keep_mirror();
    if (seed)
      seed->start({*node, node->job_host(), *pool});
    front_ends = make_front_ends({chosen,
                                  *node,
                                  *pool,
                                  metrics,
                                  {http_tls, chosen.tls.plain_too},
                                  {sdk_tls, chosen.tls_of_sdk().plain_too},
                                  authn,
                                  traffic,
                                  audit,
                                  oidc,
                                  engine->tables(),
                                  publish_exposure(),
                                  mirror_control(),
                                  disk_source()});
  }

  admin::disk_source disk_source() const {
    return {chosen.storage.data_dir, [this] {
              return engine->table_sizes(node->facts().partitions + 1);
            }};
  }

  /// The event loops start last, so that no readiness route responds before all
  /// ports listen. Early connections wait in the backlog. `front_end::open`
  /// must therefore not wait for the loops; `stop` may, also after a failure.
  result<void> open_front_ends() {
    for (const auto step : {&front_end::prepare_open, &front_end::open})
      for (const auto& each : front_ends)
        if (auto done = std::invoke(step, *each); !done) {
          node->drain();
          pool->start();
          return done;
        }
    std::string opened;
    for (const auto& each : front_ends)
      if (const auto where = each->where(); !where.empty())
        opened += where + ", ";
    spdlog::info("{}: {}data in {}", version_text(), opened,
                 chosen.storage.data_dir);
    pool->start();
    return {};
  }

  /// Ends the process as an operator would.
  std::function<void(const error&)> end_without_stores() {
    return [this](const error& why) {
      spdlog::critical("exiting after an unrecoverable storage failure: {}; {}",
                       why.message,
                       why.code == errc::data_loss
                           ? cluster::damage_remedy
                           : "check the disk, and start the node again");
      stores_lost = true;
      stop_with_failure();
    };
  }

  /// While `start` runs, it returns the error instead.
  std::function<void(const error&)> end_for_upgrade() {
    return [this](const error& why) {
      too_old = std::make_shared<const error>(why);
      if (!is_started)
        return;
      spdlog::critical("exiting: {}", why.message);
      stop_with_failure();
    };
  }

  settings chosen;
  std::shared_ptr<prometheus::Collectable> tracing; ///< null: off
  std::atomic<bool> stores_lost{false}, is_started{false};
  atomic_ptr<std::shared_ptr<const error>> too_old;
  /// For the engine, which asks only while the node's actors run.
  std::atomic<const runtime::node*> started_node{nullptr};
  std::unique_ptr<storage_keys> key_file; ///< null: no keys
  std::unique_ptr<storage::engine> engine;
  std::shared_ptr<prometheus::Collectable> key_figures; ///< null: no keys
  std::unique_ptr<storage::generations> journal;
  /// Null: without TLS.
  std::shared_ptr<runtime::tls_credentials> tls;
  std::shared_ptr<net::tls_context> http_tls, sdk_tls;
  std::shared_ptr<certificate_monitor> certificates;
  std::unique_ptr<runtime::node> node;
  std::shared_ptr<common::authenticator> authn;
  std::shared_ptr<account_monitor> monitor; ///< null: accounts are not used
  std::shared_ptr<audit::journal> audit; ///< null: nothing is recorded
  std::vector<std::shared_ptr<common::oidc_log_in>> oidc;
  std::shared_ptr<prometheus::Collectable> process_figures, access_log;
  std::unique_ptr<common::io_pool> pool;
  std::shared_ptr<const void> suspension;
  std::shared_ptr<database_mirror> mirror; ///< null: there is none
  std::unique_ptr<config_seed> seed; ///< null: nothing to import
  std::shared_ptr<common::traffic_control> traffic;
  std::optional<limit_files> limit_rules;
  std::shared_ptr<common::metrics_registry> metrics;
  std::shared_ptr<prometheus::Collectable> node_figures, audit_figures;
  std::vector<std::unique_ptr<front_end>> front_ends;
};

application::application(std::unique_ptr<parts> p) : parts_(std::move(p)) {}

application::~application() { stop(); }

result<std::unique_ptr<application>>
application::start(const settings& wanted,
                   storage::environment_factory environment) {
  auto s = wanted;
  const auto table_files = fit_descriptors(s);
  if (!table_files)
    return std::unexpected(table_files.error());
  auto p = std::make_unique<parts>(s);
  const auto plan = plan_own_start(s);
  if (!plan)
    return std::unexpected(plan.error());
  if (!plan->remark.empty())
    spdlog::info("{}", plan->remark);
  breakers::configure(s.breaker);
  p->tracing = start_tracing(s, plan->self ? plan->self->at.host : s.server.ip);
  auto stores = engine_of(s, *plan, std::move(environment));
  stores.open_files_max = *table_files;
  if (auto done = p->read_certificates(); !done)
    return std::unexpected(done.error());
  const auto accounts = accounts_of(s);
  if (!accounts)
    return std::unexpected(accounts.error());
  auto oidc = oidc_of(s);
  if (!oidc)
    return std::unexpected(oidc.error());
  const auto former_owner = storage::data_dir::owner_of(s.storage.data_dir);
  if (auto done = p->open_stores(std::move(stores), *plan); !done)
    return std::unexpected(done.error());
  auto options = node_of(s, p->engine->owner().node, *plan);
  options.stores = p->engine.get();
  options.stores_lost = p->end_without_stores();
  options.needs_upgrade = p->end_for_upgrade();
  if (options.cluster)
    if (auto done = p->equip(*options.cluster); !done)
      return std::unexpected(done.error());
  options.journal = journal_of(s, p->journal);
  p->node = std::make_unique<runtime::node>(
    std::move(options), p->engine->logs(),
    p->engine->tables(), system_clock());
  if (auto started = p->start_node(); !started)
    return std::unexpected(started.error());
  // A client that read too early would take "not there" for an answer. A node
  // alone opens its doors once everything stored is applied; one in a cluster
  // may wait long for others, and tells who asks that it is starting.
  if (!plan->self)
    MUSTER_TRY(p->wait_for_stored_data());
  p->recognise_clients(*accounts, std::move(*oidc));
  p->pool = std::make_unique<common::io_pool>(
      common::io_pool::settings{.threads = s.http.workers != 0 ? s.http.workers
                                                               : usable_cpus()},
      p->node->system(), p->node->time());
  p->create_front_ends();
  std::unique_ptr<application> app(new application(std::move(p)));
  if (auto done = app->parts_->open_front_ends(); !done)
    return std::unexpected(done.error());
  app->parts_->is_started = true;
  if (const auto why = app->parts_->too_old.load())
    return std::unexpected(*why);
  if (former_owner && !former_owner->has_value())
    log_next_steps(s, app->parts_->node->facts().advertised_ip);
  return app;
}

bool application::serving() const {
  return parts_->node->state() == api::node_state::serving
         && !parts_->node->awaits_votes();
}

bool application::failed() const {
  return parts_->stores_lost || parts_->too_old.load() != nullptr;
}

bool application::uses_tls() const {
  return parts_->tls != nullptr;
}

result<std::function<void()>>
application::prepare_renewal(const settings& s) {
  auto& p = *parts_;
  std::shared_ptr<runtime::tls_credentials> fresh;
  if (p.tls) {
    auto read = peer_credentials(s, p.node->members()->own().host);
    if (!read)
      return std::unexpected(read.error());
    fresh = std::move(*read);
  }
  using context = std::shared_ptr<net::tls_context>;
  std::vector<std::pair<context, context>> tls_renewals; ///< old, new
  for (const auto& [read, old] :
       {std::pair{&http_tls, p.http_tls}, {&sdk_tls, p.sdk_tls}}) {
    auto renewed = read(s);
    if (!renewed)
      return std::unexpected(renewed.error());
    // Whether there is TLS at all was decided at the start.
    if (old && *renewed)
      tls_renewals.emplace_back(old, std::move(*renewed));
  }
  return [&p, fresh, tls_renewals, s] {
    if (fresh)
      p.tls->renew(*fresh);
    for (const auto& [old, renewed] : tls_renewals)
      old->renew(*renewed);
    p.track_certificates(s);
    p.chosen.server.drain_timeout = s.server.drain_timeout;
  };
}

void application::log_certificate_expiry() {
  parts_->certificates->log_warnings();
}

void application::take_placement(const settings& s) {
  // The node's own labels change only with a restart.
  auto wanted = parts_->chosen;
  wanted.cluster.locality_weight = s.cluster.locality_weight;
  wanted.cluster.replicas = s.cluster.replicas;
  wanted.cluster.leader_zone = s.cluster.leader_zone;
  wanted.cluster.leaders = s.cluster.leaders;
  parts_->node->set_wishes(wishes_of(wanted));
}

void application::read_keys_again() {
  if (auto* keys = parts_->engine->sealing())
    renew_keys(*parts_->key_file, *keys);
}

limit_files& application::limit_rules() {
  return *parts_->limit_rules;
}

void application::leave() {
  // The service manager restarts a node whose storage has failed.
  if (!failed())
    leave_if_configured(parts_->chosen, *parts_->node);
}

void application::stop() {
  auto& p = *parts_;
  if (!p.node)
    return;
  p.node->drain();
  if (p.monitor)
    p.monitor->stop();
  for (const auto& each : p.front_ends)
    each->prepare_stop();
  const auto grace = std::chrono::duration_cast<milliseconds>(
    p.chosen.server.drain_timeout / 2);
  for (const auto& each : p.front_ends)
    each->stop(grace);
  for (const auto& provider : p.oidc)
    provider->stop();
  if (p.authn)
    p.authn->stop();
  if (p.audit)
    p.audit->stop();
  if (p.seed)
    p.seed->stop();
  if (p.mirror)
    p.mirror->stop();
  p.suspension.reset();
  if (p.pool)
    p.pool->stop();
  p.node->stop();
}

} // namespace muster
