#include "actors/runtime/node/node.hpp"

#include <algorithm>
#include <atomic>
#include <condition_variable>
#include <iterator>
#include <mutex>
#include <random>
#include <string>
#include <thread>
#include <utility>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/scoped_actor.hpp>
#include <caf/send.hpp>
#include <spdlog/spdlog.h>

#include "actors/api/tallies.hpp"
#include "actors/core/accounts/table_snapshot.hpp"
#include "actors/core/base/atomic_ptr.hpp"
#include "actors/core/cluster/record.hpp"
#include "actors/core/fitness/warnings.hpp"
#include "actors/core/model/check.hpp"
#include "actors/runtime/catalog/catalog_manager.hpp"
#include "actors/runtime/client/spawn_connection.hpp"
#include "actors/runtime/cluster/leave.hpp"
#include "actors/runtime/cluster/membership.hpp"
#include "actors/runtime/jobs/job_registry.hpp"
#include "actors/runtime/node/store_recovery.hpp"
#include "actors/runtime/node/supervisor.hpp"
#include "actors/runtime/peer/peer.hpp"
#include "actors/runtime/peer/peer_sockets.hpp"
#include "actors/runtime/scheduler/scheduler.hpp"
#include "actors/runtime/watch/row_hub.hpp"

namespace muster::runtime {

namespace {

caf::actor_system_config& configured(caf::actor_system_config& cfg,
                                     const node_options& options) {
  // Use half of the cores: the front ends need the rest, and actor jobs are
  // short. On two cores, two workers that took jobs from each other cost a
  // quarter of the publish and a third of the HTTP registration throughput.
  const auto workers = std::max(1U, std::thread::hardware_concurrency() / 2);
  const std::size_t threads =
      options.scheduler_threads != 0 ? options.scheduler_threads : workers;
  scheduling::use_scheduler(cfg);
  cfg.set("scheduler.max-threads", threads);
  // The throughput limit keeps an actor from hogging its thread.
  cfg.set("scheduler.max-throughput", std::size_t{50});
  cfg.set("logger.verbosity", caf::atom("quiet"));
  if (options.cluster)
    allow_peers(cfg);
  return cfg;
}

} // namespace

struct node::impl {
  impl(node_options o, raft::log_store& l, raft::state_store& t,
       const clock& machine_time)
      : options(std::move(o)), logs(l), tables(t), time(machine_time),
        configs(options.config_cache_bytes),
        handles(options.facts.partitions, options.state_workers),
        context{time,
                options.naming,
                configs,
                services,
                [this](partition_id p) { return handles.writer_to(p); },
                [this](partition_id p) { return handles.tables_of(p); },
                [this] { return handles.namespaces.load(); }},
        system(configured(config, options)) {
    context.watches = &watches;
    handles.stop_for_upgrade = [this](const error& why) { too_old(why); };
    context.naming_ready = [this] { ready(naming_up); };
    context.accounts_ready = [this] { ready(accounts_up); };
    context.catalog_ready = [this] { ready(catalog_up); };
    context.members_ready = [this] { ready(members_up); };
    context.catalog_manager = [this] { return handles.catalog_manager.load(); };
    if (options.cluster) {
      context.drives_clients_away = [this] {
        return !handles.stores_work
               || handles.steps_aside_for != fitness::ailment::none;
      };
      context.tables_current_at = [this] {
        return steady_time{
            milliseconds{handles.figures.partitions[0].current_at.get()}};
      };
      context.directory_age = options.cluster->directory_age;
      context.directories = options.cluster->directories;
    }
    // A cluster member is only guaranteed to have a replica of partition 0.
    for (std::size_t p = 0; p < handles.views.size(); ++p)
      handles.views[p].begin(p == 0 || !options.cluster);
    if (options.journal.file)
      context.shown = &shown;
    if (options.cluster)
      context.distro = &share;
    else
      parts_up = distro_up | members_up; // there is nobody to learn from
  }

  /// Returns the member list to use before any peer has reported.
  api::member_list_ptr first_members() const {
    const auto& facts = options.facts;
    const api::member usual{};
    if (!options.cluster)
      return cluster::alone(
          {.id = options.self,
           .host = facts.advertised_ip,
           .http_port = facts.http_port,
           .sdk_port = facts.sdk_port,
           .cluster_port = static_cast<std::uint16_t>(
               facts.http_port + usual.cluster_port - usual.http_port),
           .state = api::member_state::up,
           .version = facts.version});
    auto list = std::make_shared<api::member_list>();
    list->self = options.cluster->self.id;
    list->all = known_members(*options.cluster);
    return list;
  }

  /// Null until the settings are reloaded.
  atomic_ptr<std::shared_ptr<const cluster::placement_wishes>> wishes;

  cluster::member_facts own_facts() const {
    const auto now = current_state();
    const bool steps_aside = handles.steps_aside_for != fitness::ailment::none;
    const auto& self = options.cluster->self;
    const auto record = context.cluster.load();
    const auto* own = record ? cluster::find(*record, self.id) : nullptr;
    const auto reloaded = wishes.load();
    return {.boot = boot,
            .version = options.facts.version,
            .sdk_port = options.facts.sdk_port,
            .datacenter = self.datacenter,
            .region = self.region,
            .zone = self.zone,
            .wishes = reloaded ? *reloaded : self.wishes,
            .serving = now == api::node_state::serving && !steps_aside,
            .draining = now == api::node_state::draining
                        || (own && own->state() != pb::MemberRecord::ACTIVE),
            .shows = is_outdated() ? std::vector<std::uint64_t>{}
                                   : handles.shown_partitions(),
            .compares = true,
            .checks = options.runs_catalog_checks
                          ? cluster::check_support::ttls_on_leader
                          : cluster::check_support::none,
            .command_set = model::newest_commands,
            .applied = log_index{handles.figures.partitions[0].applied.get()}};
  }

  /// Whether fitter members have newer data than this node.
  bool is_outdated() const {
    const auto cause = handles.steps_aside_for.load();
    return cause != fitness::ailment::none && cause != fitness::ailment::pauses
           && cause != fitness::ailment::unstable_network
           && cause != fitness::ailment::packet_loss;
  }

  api::node_state current_state() const {
    const auto now = state_without_fitness();
    return now == api::node_state::serving && is_outdated()
               ? api::node_state::lagging
               : now;
  }

  /// A node does not serve if it is not a member of its cluster or is not using
  /// its tables of partition 0.
  api::node_state state_without_fitness() const {
    const auto now = state.load();
    if (now != api::node_state::serving)
      return now;
    if (is_too_old.load() || context.outsider.load() || share.is_outdated.load()
        || !handles.views[0].is_here())
      return api::node_state::starting;
    return handles.stores_work && (parts_up.load() & partitions_up) != 0
               ? now
               : api::node_state::impaired;
  }

  /// What a starting node is waiting for.
  std::string startup_step() const {
    const auto up = parts_up.load();
    const auto list = context.members.load();
    const auto reachable = static_cast<std::size_t>(
        std::ranges::count_if(list->all, [&](const api::member& m) {
          return m.id == list->self || (m.boot != 0 && m.failures == 0);
        }));
    const auto count = " (" + std::to_string(reachable) + " of "
                       + std::to_string(list->all.size())
                       + " members reachable)";
    if (options.cluster && !context.first_members.load())
      return "waiting to form or join a cluster" + count;
    if (options.cluster && (up & partitions_up) == 0)
      return (2 * reachable <= list->all.size()
                  ? "waiting for a majority of the members"
                  : "waiting for its partitions to have leaders and catch up")
             + count;
    if ((up & members_up) == 0)
      return context.cluster.load()
                 ? "waiting for members to respond or to be marked DOWN" + count
                 : "waiting for the cluster to store its member list";
    if ((up & distro_up) == 0)
      return "waiting for the ephemeral instances of the other members";
    if ((closed_by & std::to_underlying(import_source::database)) != 0)
      return "importing the SQL database";
    if ((closed_by & std::to_underlying(import_source::seed)) != 0)
      return "importing config.seed-dir";
    return closed_by != 0 && state == api::node_state::serving
               ? "creating the first administrator"
               : "loading stored data";
  }

  /// Takes effect immediately, so that the node is not reported as ready.
  void stores_stopped() {
    api::tallies().store_stops.add();
    handles.stores_work = false;
    caf::anon_send(recovery_actor, store_stopped{});
  }

  void too_old(const error& why) {
    if (is_too_old.exchange(true))
      return;
    if (options.needs_upgrade)
      options.needs_upgrade(why);
    const std::lock_guard lock(serving_mutex);
    has_reported_too_old = true;
    serving.notify_all();
  }

  /// Records that one readiness condition is met.
  void ready(unsigned part) {
    auto expected = api::node_state::starting;
    if ((parts_up.fetch_or(part) | part)
        == (partitions_up | naming_up | distro_up | accounts_up | catalog_up
            | members_up))
      if (state.compare_exchange_strong(expected, api::node_state::serving)) {
        shown.begin();
        // Member lists should show the node as UP as soon as it is ready.
        if (const auto to = handles.membership.load())
          caf::anon_send(
              to, peer_seen{options.cluster->self.id, own_facts(), true});
        const std::lock_guard lock(serving_mutex);
        serving.notify_all();
      }
  }

  /// Restores the previous process's instances, unless peers have newer data.
  void recall() {
    auto recalled = recall_instances(options.journal, context.time.wall());
    handles.figures.recalled.set(recalled.publications.size());
    if (options.cluster)
      share.remembered = std::move(recalled);
    else
      show_recalled(recalled, services, shown);
  }

  static constexpr unsigned partitions_up = 1;
  static constexpr unsigned naming_up = 2;
  static constexpr unsigned distro_up = 4;
  static constexpr unsigned accounts_up = 8;
  static constexpr unsigned catalog_up = 16;
  static constexpr unsigned members_up = 1U << 8U;

  /// Distinguishes this run of the process from others. It is never 0.
  const std::uint64_t boot =
      (std::uint64_t{std::random_device{}()} << 32U) | 1U;
  node_options options;
  raft::log_store& logs;
  raft::state_store& tables;
  cluster_clock time;
  api::config_index configs;
  api::service_directory services;
  node_handles handles;
  distro_share share{{options.self, boot},
                     [this] { return handles.distro.load(); }};
  shown_services shown{options.journal};
  row_hub watches;
  std::atomic<unsigned> closed_by{0}; ///< bits of `import_source`
  std::atomic<api::node_state> state{api::node_state::starting};
  std::atomic<unsigned> parts_up{0};
  std::atomic<bool> is_too_old{false};
  mutable std::mutex serving_mutex;
  bool has_reported_too_old = false; ///< guarded by `serving_mutex`
  mutable std::condition_variable serving;
  node_context context;
  job_registry jobs{handles, context.time};
  caf::actor_system_config config;
  caf::actor_system system;
  caf::actor peer_receiver;
  caf::actor supervisor;
  caf::actor housekeeper;
  /// Null if the stores do not need this actor.
  caf::actor recovery_actor;
  std::shared_ptr<std::atomic<std::size_t>> connections =
      std::make_shared<std::atomic<std::size_t>>(0);
};

node::node(node_options options, raft::log_store& logs,
           raft::state_store& tables, const clock& time)
    : impl_(std::make_unique<impl>(std::move(options), logs, tables, time)) {}

node::~node() {
  stop();
}

result<void> node::start() {
  auto& i = *impl_;
  const supervisor_parts parts{
      .context = i.context,
      .handles = i.handles,
      .logs = i.logs,
      .tables = i.tables,
      .self = i.options.self,
      .partitions = i.options.facts.partitions,
      .cluster = i.options.cluster,
      .own_facts = [&i] { return i.own_facts(); },
      .partitions_usable =
          [&i](bool usable) {
            if (usable) {
              i.share.has_joined = true;
              i.ready(impl::partitions_up);
            } else {
              i.parts_up.fetch_and(~impl::partitions_up);
            }
          },
      .distro_ready = [&i] { i.ready(impl::distro_up); },
      .time = i.time,
      .state = [&i] { return i.state_without_fitness(); },
      .jobs = i.jobs,
      .node = *this};
  i.context.members = i.first_members();
  if (parts.cluster) {
    close_broker_at_end(i.system);
    run_actors_on_network_thread(i.system);
    i.peer_receiver = spawn_peer_receiver(i.system, peers_of(parts));
    if (auto open = publish_peer_receiver(
            i.system, i.peer_receiver, parts.cluster->address,
            parts.cluster->self.cluster_port, parts.cluster->tls);
        !open) {
      caf::anon_send_exit(i.peer_receiver, caf::exit_reason::user_shutdown);
      return open;
    }
  }
  i.recall();
  i.supervisor = spawn_supervisor(i.system, parts);
  i.handles.supervisor.store(i.supervisor);
  i.housekeeper =
      spawn_housekeeper(i.system, {.context = i.context,
                                   .handles = i.handles,
                                   .logs = i.logs,
                                   .tables = i.tables,
                                   .partitions = i.options.facts.partitions,
                                   .settings = i.options.housekeeping});
  if (auto* stores = i.options.stores) {
    i.recovery_actor =
        spawn_store_recovery(i.system, {.stores = *stores,
                                        .handles = i.handles,
                                        .time = i.context.time,
                                        .lost = i.options.stores_lost});
    stores->when_stopped([&i](const error&) { i.stores_stopped(); });
    if (stores->failure())
      i.stores_stopped();
  }
  return {};
}

bool node::wait_serving(milliseconds at_most) const {
  std::unique_lock lock(impl_->serving_mutex);
  const bool has_ended = impl_->serving.wait_for(lock, at_most, [this] {
    return impl_->has_reported_too_old
           || impl_->current_state() == api::node_state::serving;
  });
  return has_ended && !impl_->has_reported_too_old;
}

void node::keep_closed(bool closed, import_source by) {
  const unsigned bit = std::to_underlying(by);
  if (closed)
    impl_->closed_by |= bit;
  else
    impl_->closed_by &= ~bit;
}

bool node::is_kept_closed(import_source by) const {
  return (impl_->closed_by & std::to_underlying(by)) != 0;
}

bool node::is_founder() const {
  if (!impl_->options.cluster)
    return true;
  const auto record = impl_->context.cluster.load();
  const auto* own =
      record ? cluster::find(*record, impl_->options.cluster->self.id)
             : nullptr;
  return own != nullptr && own->founder();
}

void node::hold_writes(milliseconds at_most) {
  for (const auto& each : impl_->handles.replicas)
    if (const auto to = each.load())
      caf::anon_send(caf::actor_cast<caf::actor>(to), hold_proposals{at_most});
}

result<void> node::leave(milliseconds at_most) {
  auto& i = *impl_;
  i.context.has_joined = true;
  if (!i.options.cluster)
    return {};
  return leave_cluster(i.system, i.context, i.handles, at_most);
}

void node::set_wishes(const cluster::placement_wishes& wishes) {
  impl_->wishes = std::make_shared<const cluster::placement_wishes>(wishes);
}

void node::drain() {
  impl_->context.draining = true;
  impl_->state.store(api::node_state::draining);
}

void node::stop() {
  auto& i = *impl_;
  i.jobs.close();
  if (!i.supervisor)
    return;
  drain();
  if (i.options.stores)
    i.options.stores->when_stopped(nullptr);
  caf::anon_send_exit(i.recovery_actor, caf::exit_reason::user_shutdown);
  i.recovery_actor = nullptr;
  caf::anon_send_exit(i.housekeeper, caf::exit_reason::user_shutdown);
  caf::anon_send_exit(i.supervisor, caf::exit_reason::user_shutdown);
  if (i.peer_receiver)
    caf::anon_send_exit(i.peer_receiver, caf::exit_reason::user_shutdown);
  i.peer_receiver = nullptr;
  i.supervisor = nullptr;
  i.handles.supervisor.store({});
  i.housekeeper = nullptr;
  i.system.await_all_actors_done();
  if (!i.options.cluster) {
    compact_all(i.logs, i.tables, i.options.self, i.options.facts.partitions);
    return;
  }
  // The logs are not truncated, because other members may need them.
  if (const auto done = i.tables.flush(); !done)
    spdlog::error("cannot flush the database to disk: {}",
                  done.error().message);
}

caf::actor_system& node::system() {
  return impl_->system;
}
const clock& node::time() const {
  return impl_->context.time;
}
const api::node_facts& node::facts() const {
  return impl_->options.facts;
}
api::job_host& node::job_host() const {
  return impl_->jobs;
}
bool node::is_time_confirmed() const {
  const auto view = fitness();
  // A node that has yet to join may know no member but itself.
  return !impl_->options.cluster
         || (view && view->own.agreed_time
             && impl_->state_without_fitness() != api::node_state::starting);
}
const node_figures& node::figures() const {
  return impl_->handles.figures;
}
api::node_state node::state() const {
  const auto now = impl_->current_state();
  return now != api::node_state::draining && impl_->closed_by != 0
             ? api::node_state::starting
             : now;
}

bool node::steps_aside() const {
  return impl_->handles.steps_aside_for != fitness::ailment::none;
}

fitness::cluster_view_ptr node::fitness() const {
  return impl_->handles.fitness.load();
}

std::string node::not_ready_reason() const {
  const auto& i = *impl_;
  const auto now = state();
  if (now == api::node_state::draining)
    return "the node is stopping";
  if (const auto joining = i.context.join_reason.load())
    return "the node is not a member yet: " + *joining;
  if (i.context.outsider.load())
    return *i.context.outsider_reason.load();
  if (auto excluded = exclusion_reason(); !excluded.empty())
    return excluded;
  if (now == api::node_state::impaired)
    return i.handles.stores_work
               ? "the node is catching up after a storage failure"
               : "the node cannot write to its data directory; check the disk";
  if (const auto view = fitness(); view && view->own.steps_aside)
    return fitness::not_ready_reason(view->own);
  if (i.share.is_outdated)
    return "the node is waiting for the ephemeral instances of the other "
           "members";
  if (now == api::node_state::starting)
    return i.state == api::node_state::serving && i.closed_by == 0
               ? "the node is rebuilding its replica of partition 0"
               : "the node is starting: " + i.startup_step();
  const auto record = i.context.cluster.load();
  const auto* own =
      record ? cluster::find(*record, i.options.cluster->self.id) : nullptr;
  if (own != nullptr && own->state() == pb::MemberRecord::LEAVING)
    return "the node is being removed from the cluster";
  return awaits_votes() ? "the node is waiting to become a voter of its "
                          "partitions; stop no other member until then"
                        : "";
}

std::string node::exclusion_reason() const {
  const auto& context = impl_->context;
  if (context.outsider && context.was_removed)
    return *context.outsider_reason.load();
  return state() == api::node_state::starting && !context.outsider
             ? cluster::explain_own_refusal(impl_->handles.refused_as)
             : std::string();
}

bool node::awaits_votes() const {
  const auto& i = *impl_;
  if (!i.options.cluster || i.context.has_its_votes)
    return false;
  const auto record = i.context.cluster.load();
  const auto* own =
      record ? cluster::find(*record, i.options.cluster->self.id) : nullptr;
  return own == nullptr || own->state() == pb::MemberRecord::ACTIVE;
}

std::vector<cluster::member_warning> node::warnings() const {
  const auto& context = impl_->context;
  std::vector<cluster::member_warning> out;
  const auto record = context.cluster.load();
  // A node that is not a member has only outdated knowledge.
  if (!record || context.outsider)
    return out;
  if (const auto published = context.member_warnings.load())
    out = *published;
  auto known = *members();
  if (const auto view = fitness()) {
    std::ranges::move(fitness::warnings(*view, known), std::back_inserter(out));
    // A member that resumes sends reports before a probe finds it `UP` again.
    std::erase_if(known.all, [&view](const cluster::member& each) {
      const auto* peer = view->find(each.id);
      return each.state == cluster::member_state::down && peer != nullptr
             && peer->reported;
    });
  }
  std::vector<cluster::led_partition> led;
  const auto& partitions = figures().partitions;
  for (std::uint64_t p = 0; p < partitions.size(); ++p)
    if (const auto voters = partitions[p].voters.load();
        voters && partitions[p].leads.get() != 0)
      led.push_back({partition_id{p}, *voters});
  const auto active = static_cast<std::size_t>(std::ranges::count(
      record->members(), pb::MemberRecord::ACTIVE, &pb::MemberRecord::state));
  std::ranges::move(cluster::voter_warnings(known, active, led),
                    std::back_inserter(out));
  return out;
}

milliseconds node::leaderless_for(partition_id partition) const {
  const auto& all = figures().partitions;
  if (partition.value >= all.size() || all[partition.value].held.get() == 0)
    return milliseconds{0};
  const auto since = all[partition.value].leaderless_since.get();
  return since == 0 ? milliseconds{0}
                    : time().steady() - steady_time{milliseconds{since}};
}

api::member_list_ptr node::members() const {
  return impl_->context.members.load();
}
const api::config_index& node::configs() const {
  return impl_->configs;
}
const api::service_directory& node::services() const {
  return impl_->services;
}

api::replica_actor node::replica(partition_id partition) const {
  return impl_->handles.writer_to(partition);
}

api::state_actor node::tables(partition_id partition) const {
  return impl_->handles.tables_of(partition);
}

result<void> node::set_log_level(std::string_view name) {
  if (!impl_->options.set_log_level)
    return fail(errc::failed_precondition,
                "the log level cannot be changed on this node");
  return impl_->options.set_log_level(name);
}

api::namespaces_actor node::namespaces() const {
  return impl_->handles.namespaces.load();
}

api::placement_actor node::placement() const {
  return impl_->handles.placement.load();
}

api::account_snapshot_ptr node::account_snapshot() const {
  return impl_->context.account_snapshot.load();
}

/// Returns null if there are no users, because nobody can be authenticated.
access::directory_ptr node::accounts() const {
  const auto table_snapshot = account_snapshot();
  return table_snapshot && !table_snapshot->users().empty()
             ? table_snapshot->directory()
             : nullptr;
}

api::account_cache_actor node::account_cache() const {
  return impl_->handles.account_cache.load();
}

api::catalog_ptr node::catalog() const {
  return impl_->context.catalog.load();
}

bool node::catalog_lacks(api::catalog_input input) const {
  return impl_->context.catalog_progress(input).is_behind();
}

api::merged_catalog_ptr node::catalog_of(std::string_view space) const {
  return runtime::catalog_of(impl_->context, space);
}

log_index node::applied_by(node_id member) const {
  const auto all = impl_->context.applied_by.load();
  return all && all->contains(member) ? all->at(member) : log_index{};
}

api::merged_catalog_ptr node::merged_catalog() const {
  auto merged = impl_->context.merged_catalog.load();
  return merged ? merged : api::node::merged_catalog();
}

api::group_facts node::group(partition_id partition) const {
  const auto& f = impl_->handles.figures.partitions.at(partition.value);
  const auto now = time().steady();
  const auto age_of = [now](const figure& moment) {
    return now - steady_time{milliseconds{moment.get()}};
  };
  auto last_contact = age_of(f.leader_heard);
  // A leader is current for as long as no other can have been elected.
  if (const auto& cluster = impl_->options.cluster;
      f.leads.get() != 0
      && (!cluster || last_contact < cluster->times.election_after))
    last_contact = {};
  // Every write is committed a moment before it is applied.
  constexpr milliseconds usual_lag{500};
  if (f.behind_since.get() != 0 && age_of(f.current_at) > usual_lag)
    last_contact = std::max(last_contact, age_of(f.current_at));
  // Readers see partition 0 through the catalog, which confirms twice a second
  // that it keeps up with the tables.
  if (const auto confirmed = impl_->context.catalog_current_at.load();
      partition == meta_partition && confirmed != steady_time{}
      && now - confirmed > 2 * usual_lag)
    last_contact = std::max(last_contact, now - confirmed);
  return {.leader = node_id{f.leader.get()},
          .term = f.term.get(),
          .applied = f.applied.get(),
          .last_contact = last_contact,
          .voters = f.voters.load()};
}

api::catalog_manager_actor node::catalog_manager() const {
  return impl_->handles.catalog_manager.load();
}

api::row_watches& node::watches() {
  return impl_->watches;
}

api::balancer_actor node::balancer() const {
  return impl_->handles.balancer.load();
}

std::shared_ptr<api::client_streams> node::clients() const {
  return impl_->handles.clients.load();
}

void node::serve_clients(std::shared_ptr<api::client_streams> streams) {
  impl_->handles.clients = std::move(streams);
}

void node::serve_questions(
    std::shared_ptr<const api::question_handler> handler) {
  impl_->handles.questions = std::move(handler);
}

result<api::connection_actor>
node::connect(api::client_info info, std::shared_ptr<api::push_sink> sink) {
  auto& i = *impl_;
  if (state() == api::node_state::draining || api::is_closed(*this))
    return fail(errc::unavailable, "the node is not ready; try another node");
  if (i.connections->fetch_add(1) >= i.options.connections_max) {
    i.connections->fetch_sub(1);
    return fail(errc::resource_exhausted, "too many client streams");
  }
  spdlog::debug("client {} of {} connects: {}, application {}",
                info.connection_id, info.client_ip, info.version, info.app);
  auto actor =
      spawn_connection(i.system, i.context, std::move(info), std::move(sink));
  actor->attach_functor([counter = i.connections] { counter->fetch_sub(1); });
  caf::anon_send(i.supervisor,
                 adopt_connection{caf::actor_cast<caf::actor>(actor)});
  return actor;
}

std::vector<std::pair<std::string, caf::actor>> node::actors() const {
  const auto& h = impl_->handles;
  std::vector<std::pair<std::string, caf::actor>> found;
  const auto add = [&](std::string name, const auto& handle) {
    if (handle)
      found.emplace_back(std::move(name), caf::actor_cast<caf::actor>(handle));
  };
  add("supervisor", h.supervisor.load());
  add("peer_sender", h.peer_sender.load());
  add("fitness_monitor", h.fitness_monitor.load());
  add("snapshot_sender", h.snapshot_sender.load());
  add("snapshot_receiver", h.snapshot_receiver.load());
  add("distro", h.distro.load());
  add("comparer", h.comparer.load());
  add("placement", h.placement.load());
  add("joiner", h.joiner.load());
  add("balancer", h.balancer.load());
  add("account_keeper", h.account_cache.load());
  add("catalog_keeper", h.catalog_manager.load());
  add("partition_server", h.partition_server.load());
  for (const auto& p : h.proxies)
    add("partition_proxy", p.load());
  add("job_supervisor", impl_->jobs.supervisor.load());
  for (const auto& each : impl_->jobs.slots())
    add("job", each->actor());
  add("log_writer", h.writer.load());
  for (const auto& w : h.workers)
    add("state_worker", w.load());
  for (const auto& r : h.replicas)
    add("replica", r.load());
  add("row_watch", impl_->watches.actor.load());
  add("namespaces", h.namespaces.load());
  for (const auto& each : impl_->context.owners.spaces())
    add("namespace", each);
  for (const auto& each : impl_->context.owners.groups())
    add("config_group", each);
  for (const auto& space : impl_->services.spaces())
    for (const auto& slot : impl_->services.in_space(space))
      add("service", slot->actor());
  return found;
}

} // namespace muster::runtime
