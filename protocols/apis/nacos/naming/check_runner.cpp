#include "protocols/apis/nacos/naming/check_runner.hpp"

#include <algorithm>
#include <array>
#include <atomic>
#include <map>
#include <set>
#include <vector>

#include <boost/asio/co_spawn.hpp>
#include <spdlog/spdlog.h>
#include <sys/resource.h>

#include "actors/core/distro/ring_of.hpp"
#include "actors/core/model/naming/tables.hpp"
#include "protocols/apis/nacos/checks/probe.hpp"
#include "protocols/apis/nacos/codec/health_checker.hpp"
#include "protocols/apis/nacos/naming/stored.hpp"
#include "protocols/base/async/io_pool.hpp"
#include "protocols/base/metrics/metric_list.hpp"
#include "protocols/frontend/checks/check_runner.hpp"
#include "protocols/frontend/store/instance_calls.hpp"
#include "protocols/frontend/store/naming_command.hpp"
#include "protocols/frontend/store/store.hpp"
#include "protocols/frontend/watch/watcher.hpp"

namespace muster::nacos {

namespace {

using common::awaitable;
using muster::checks::opinion;
using naming::check_target;
using naming_admin::naming_partition;

/// Batches changes that need a read of the tables.
constexpr milliseconds reload_spacing{500};

/// Indexed by `check_kind` and by `probe_result`, respectively.
constexpr std::array kind_words{"tcp", "http", "mysql"};
constexpr std::array result_words{"passed", "failed", "refused", "not_run"};

/// Unresponsive targets must not use up the descriptors that clients need.
std::size_t running_probes_max() {
  rlimit files{};
  ::getrlimit(RLIMIT_NOFILE, &files);
  return std::clamp<std::size_t>(files.rlim_cur / 4, 16, 16'384);
}

/// How the instances of one service are probed.
class service_checkers {
public:
  explicit service_checkers(const pb::ServiceRecord& record)
      : revision_(record.revision()) {
    for (const auto& [name, how] : record.clusters())
      clusters_[name] = {
          std::make_shared<const naming::health_checker>(
              parse_checker(how.health_checker())
                  .value_or(naming::health_checker{naming::check_kind::none})),
          how.use_instance_port() ? std::nullopt
                                  : std::optional(how.check_port())};
  }

  /// Returns nothing if the instance has no checker or no port.
  std::optional<check_target> target_of(const service_key& key,
                                        const pb::InstanceRecord& one) const {
    static const cluster_checker by_default{
        std::make_shared<const naming::health_checker>(), std::nullopt};
    const auto found = clusters_.find(one.cluster());
    const auto& how = found == clusters_.end() ? by_default : found->second;
    const auto port = how.port.value_or(one.port());
    if (how.checker->kind == naming::check_kind::none || port == 0)
      return std::nullopt;
    return check_target{.service = key,
                        .ip = one.ip(),
                        .port = static_cast<std::uint16_t>(one.port()),
                        .cluster = one.cluster(),
                        .healthy = one.healthy(),
                        .revision = one.revision(),
                        .service_revision = revision_,
                        .probed_port = static_cast<std::uint16_t>(port),
                        .checker = how.checker};
  }

  /// Other members ask for probes of instances that this node does not own.
  void add_instance(const pb::InstanceRecord& instance) {
    instance_clusters_[{instance.ip(), instance.port()}] = instance.cluster();
  }
  void remove_instance(const naming::instance_address& address) {
    instance_clusters_.erase({address.ip, address.port});
  }
  /// The target lacks the instance's health and revision.
  std::optional<check_target>
  find_target(const naming::instance_address& address) const {
    const auto found = instance_clusters_.find({address.ip, address.port});
    if (found == instance_clusters_.end())
      return std::nullopt;
    pb::InstanceRecord instance;
    instance.set_ip(address.ip);
    instance.set_port(address.port);
    instance.set_cluster(found->second);
    return target_of(address.service, instance);
  }

private:
  struct cluster_checker {
    std::shared_ptr<const naming::health_checker> checker;
    std::optional<std::uint32_t> port; ///< nothing: the instance's own
  };

  std::uint64_t revision_;
  std::map<std::string, cluster_checker> clusters_;
  std::map<std::pair<std::string, std::uint32_t>, std::string>
      instance_clusters_;
};

muster::checks::check_key
check_key_of(const naming::instance_address& address) {
  const auto& service = address.service;
  return {service.space, service.group, service.service, address.ip,
          std::to_string(address.port)};
}

std::optional<naming::instance_address>
address_in(const muster::checks::check_key& key) {
  if (key.size() != 5)
    return std::nullopt;
  return naming::instance_address{
      {key[0], key[1], key[2]},
      key[3],
      parse_number<std::uint16_t>(key[4]).value_or(0)};
}

/// The service's revision covers its checkers.
std::string definition_of(const check_target& target) {
  return std::to_string(target.service_revision) + ' ' + target.cluster;
}

muster::checks::outcome outcome_of_result(naming::probe_result found) {
  using muster::checks::outcome;
  if (found == naming::probe_result::not_run)
    return outcome::skipped;
  return found == naming::probe_result::passed ? outcome::success
                                               : outcome::failure;
}

void turn_health(const check_target& target, pb::HealthVerdict& out) {
  common::set_key(*out.mutable_key(), target.service);
  out.set_ip(target.ip);
  out.set_port(target.port);
  out.set_cluster(target.cluster);
  out.set_healthy(!target.healthy);
  out.set_instance_revision(target.revision);
  out.set_service_revision(target.service_revision);
}

class instance_check_runner final : public instance_checks,
                                    public frontend::check_runner {
public:
  instance_check_runner(frontend::job_context jobs, api::row_watches& watches,
                        std::shared_ptr<naming_switches> switches,
                        const settings& with, probing::networks allowed)
      : check_runner(jobs, "nacos-checks",
                     {model::checks_domain::switches_table_id},
                     {std::string(witness_topic), with.disputes}),
        switches_(std::move(switches)), probes_(with.probes),
        allowed_(std::move(allowed)),
        watchers_(std::make_shared<frontend::watch_group>(watches)),
        schedule_({.running_max = running_probes_max()},
                  to_unix_ms(node().time().wall())) {}

  void begin() { check_runner::start(); }

  void shut_down() override {
    stop();
    watchers_->stop();
    watchers_->wait_empty(milliseconds{1'000});
  }

  void find_last_probe(naming::instance_address of,
                       std::function<void(last_probe)> done) override {
    poster()([this, at = std::move(of), own = std::move(done)] {
      own(last_probe_of(at));
    });
  }

  awaitable<last_probe> find_last_probe(naming::instance_address of) override {
    return boost::asio::co_spawn(executor(), read_last_probe(std::move(of)),
                                 boost::asio::use_awaitable);
  }

  api::question_handler witness_requests() override {
    return witness_handler();
  }

  std::vector<prometheus::MetricFamily> Collect() const override {
    common::metric_list out;
    out.gauge("muster_instance_check_targets",
              "Persistent instances that this node probes",
              static_cast<double>(targets_.load()));
    out.counter("muster_instance_check_delays_total",
                "Rounds in which this node reached its limit of started probes",
                delays_.get());
    for (std::size_t kind = 0; kind < kind_words.size(); ++kind)
      for (std::size_t what = 0; what < result_words.size(); ++what)
        out.counter(
            "muster_instance_checks_total", "Probes of persistent instances",
            counts_[kind][what].get(),
            {{"type", kind_words[kind]}, {"result", result_words[what]}});
    return out.take();
  }

private:
  awaitable<last_probe> read_last_probe(naming::instance_address of) const {
    co_return last_probe_of(of);
  }

  last_probe last_probe_of(const naming::instance_address& address) const {
    const auto last = schedule_.last_probe_of(address);
    if (!last)
      return std::nullopt;
    observed_probe out{*last, {}};
    if (last->what != naming::probe_result::passed)
      out.observers = observers_of(check_key_of(address));
    return out;
  }

  /// A node that is cut off would find everything dead, and members of an older
  /// version apply no verdicts.
  bool may_probe() const {
    if (!probes_ || !switches_->now().checks
        || node().state() != api::node_state::serving)
      return false;
    return node().facts().standalone
           || (node().group(naming_partition).leader.value != 0
               && cluster::check_all_apply(*node().members(),
                                           model::checks_domain::command_set));
  }

  step_result step(step_input input) override {
    const auto at = now();
    if (probes_ && !std::exchange(is_watching_, true))
      common::io_pool::spawn_here(
          [self = std::static_pointer_cast<instance_check_runner>(
               shared_from_this())] { return watch_services(self); });
    are_switches_stale_ = are_switches_stale_ || input.rows_changed;
    follow_members();
    step_result out{.next_due = reload_if_due(at)};
    propose_verdicts();
    const bool is_on = may_probe();
    targets_ = is_on ? schedule_.size() : 0;
    if (!is_on)
      return out;
    for (auto& order : schedule_.take_due(at))
      spawn([this, own = std::move(order)] { return run(own); });
    if (schedule_.shared().is_behind(at))
      delays_.add();
    out.next_due = std::min(out.next_due, schedule_.shared().next_due());
    return out;
  }

  void follow_members() {
    const auto members = node().members();
    if (owners_ && members->version == members_version_)
      return;
    members_version_ = members->version;
    owners_ = distro::ring_of(*members);
    are_services_stale_ = true;
  }

  /// Marks changed services as stale, on the runner's thread.
  class service_watcher final : public frontend::watcher {
  public:
    explicit service_watcher(instance_check_runner& runner)
        : watcher(runner.watchers_), runner_(runner) {}

  private:
    void on_change(const frontend::row_change& change,
                   std::size_t /*tag*/) override {
      runner_.mark_stale(change.row);
    }

    instance_check_runner& runner_;
  };

  static awaitable<void>
  watch_services(std::shared_ptr<instance_check_runner> self) {
    service_watcher changes(*self);
    for (const auto table : {table_id::service, table_id::instance})
      changes.watch(
          frontend::row_selector::whole_table(naming_partition, table));
    // Services may have changed before the watch was in place.
    self->mark_stale(nullptr);
    while (!changes.group().is_stopped())
      co_await changes.wait(changes.now() + std::chrono::hours{1});
  }

  /// A null `row` marks all services.
  void mark_stale(const model::row_changed* row) {
    if (row == nullptr)
      are_services_stale_ = true;
    else if (row->table == table_id::instance)
      note_instance(*row);
    else
      stale_.insert(model::parse_service_key(row->key));
    wake();
  }

  /// Changes one target without reading its service again.
  void note_instance(const model::row_changed& row) {
    naming::instance_address at;
    auto& key = at.service;
    std::uint64_t port = 0;
    if (!key_codec::decode(row.key, key.space, key.group, key.service, at.ip,
                           port))
      return;
    at.port = static_cast<std::uint16_t>(port);
    const auto known = services_.find(key);
    // The response to a read that is under way may be older than this change.
    if (known == services_.end() || loading_ == key) {
      stale_.insert(key);
      return;
    }
    std::optional<check_target> target;
    if (row.removed) {
      known->second.remove_instance(at);
    } else {
      const auto instance = model::instance_table::parse(*row.record);
      target = known->second.target_of(key, instance);
      if (!node().facts().standalone)
        known->second.add_instance(instance);
    }
    if (target && is_mine(*target))
      schedule_.put(std::move(*target), now());
    else
      schedule_.remove(at);
  }

  /// Returns when it has to be called again.
  steady_time reload_if_due(steady_time at) {
    if (is_reloading_
        || !(are_switches_stale_ || are_services_stale_ || !stale_.empty()))
      return muster::checks::never;
    if (at < reloads_at_)
      return reloads_at_;
    is_reloading_ = true;
    spawn([this] { return reload(); });
    return muster::checks::never;
  }

  /// Data that cannot be read stays stale, and a later call retries it.
  awaitable<void> reload() {
    bool succeeded = true;
    if (are_switches_stale_ || are_services_stale_)
      succeeded = co_await reload_switches();
    auto batch = std::exchange(stale_, {});
    while (succeeded && !batch.empty() && !is_stopped()) {
      const auto& key = *batch.begin();
      loading_ = key;
      api::load_service wanted{{}, key};
      const auto stored = co_await common::ask(node().tables(naming_partition),
                                               std::move(wanted));
      if (!stored)
        break;
      take_share(key, *stored);
      batch.erase(batch.begin());
    }
    loading_.reset();
    stale_.merge(batch);
    is_reloading_ = false;
    reloads_at_ = now() + (has_read_tables_ ? reload_spacing : milliseconds{0});
  }

  /// Also reads which services are persistent, if that may have changed unseen.
  awaitable<bool> reload_switches() {
    are_switches_stale_ = false;
    const bool lists_services = std::exchange(are_services_stale_, false);
    pb::ChecksRead what;
    what.set_persistent(probes_ && lists_services);
    what.set_overridden(!has_read_tables_);
    const api::request_meta meta{};
    const common::call_scope by{node(), meta};
    const auto found = co_await naming_admin::read_stored(by, what, *switches_);
    if (!found) {
      are_switches_stale_ = true;
      are_services_stale_ = are_services_stale_ || lists_services;
      co_return false;
    }
    has_read_tables_ = true;
    schedule_.set_rules(switches_->now().rules);
    // Overrides are expired by their service's actor. Nothing else starts that
    // actor if the instances were lost with the previous process.
    for (const auto& key : found->overridden())
      common::tell(node().namespaces(),
                   api::open_service{{}, model::to_service_key(key)});
    for (const auto& key : found->persistent())
      stale_.insert(model::to_service_key(key));
    if (lists_services)
      for (const auto& each : services_)
        stale_.insert(each.first);
    co_return true;
  }

  void take_share(const service_key& key, const api::service_state& stored) {
    std::vector<check_target> targets;
    services_.erase(key);
    if (stored.record && !stored.record->ephemeral()) {
      auto& how = services_.emplace(key, *stored.record).first->second;
      for (const auto& one : stored.instances) {
        if (!node().facts().standalone)
          how.add_instance(one);
        if (auto target = how.target_of(key, one); target && is_mine(*target))
          targets.push_back(std::move(*target));
      }
    }
    schedule_.set_targets(key, std::move(targets), now());
  }

  bool is_mine(const check_target& one) const {
    // This is Nacos' ID for the client of a persistent instance.
    const auto client = one.ip + ':' + std::to_string(one.port) + "#false";
    return owners_->responsible(client) == owners_->self()
           && checks::may_reach(allowed_, one.ip);
  }

  probe_plan plan_of(const check_target& target) {
    return {checks::request_of(target, allowed_, names_),
            [checker = target.checker](const outbound::probes::report& got) {
              return outcome_of_result(checks::verdict_of(*checker, got).what);
            }};
  }

  std::expected<probe_plan, opinion>
  plan_for_member(const muster::checks::check_key& key,
                  const std::string& definition) override {
    const auto address = address_in(key);
    if (!probes_ || !address || !checks::may_reach(allowed_, address->ip))
      return std::unexpected(opinion::abstains);
    const auto service = services_.find(address->service);
    if (!may_probe() || service == services_.end())
      return std::unexpected(opinion::undecided);
    const auto target = service->second.find_target(*address);
    if (!target || definition_of(*target) != definition)
      return std::unexpected(opinion::undecided);
    return plan_of(*target);
  }

  bool owns(const muster::checks::check_key& key) const override {
    return targets_ > 0 && schedule_.last_probe_of(address_in(key).value());
  }

  awaitable<void> run(naming::probe_order order) {
    const auto& target = *order.target;
    auto plan = plan_of(target);
    muster::checks::probed_check probed{
        .key = check_key_of({target.service, target.ip, target.port}),
        .definition = definition_of(target),
        .is_failing = !target.healthy};
    const auto reports =
        co_await probe_and_confirm(std::move(plan), std::move(probed));
    if (is_stopped())
      co_return;
    const auto& got = reports.counted();
    const auto found = checks::verdict_of(*target.checker, got);
    const auto kind = static_cast<std::size_t>(target.checker->kind);
    const auto came_to = static_cast<std::size_t>(found.what);
    const auto own = checks::verdict_of(*target.checker, reports.own);
    counts_[kind][static_cast<std::size_t>(own.what)].add();
    if (!got.error || got.error->what != outbound::failure::kind::cancelled)
      schedule_.set_last_probe(order,
                               {node().time().wall(), target.checker->kind,
                                target.probed_port, found.what, found.why});
    if (!schedule_.found(
            order, may_probe() ? found.what : naming::probe_result::not_run,
            now()))
      co_return;
    spdlog::info("instance {}:{} of {}@@{} in {} is now {}: {} check {}",
                 target.ip, target.port, target.service.group,
                 target.service.service, target.service.space,
                 target.healthy ? "unhealthy" : "healthy", kind_words[kind],
                 result_words[came_to]);
    turn_health(target, *verdicts_.add_probed());
    if (verdicts_.probed_size() == model::checks_domain::verdicts_max)
      propose_verdicts();
  }

  void propose_verdicts() {
    if (verdicts_.probed().empty())
      return;
    frontend::propose_and_forget(node(), naming_partition,
                                 naming_admin::command_of(node(), verdicts_));
    verdicts_.Clear();
  }

  const std::shared_ptr<naming_switches> switches_;
  const bool probes_;
  const probing::networks allowed_;
  const std::shared_ptr<frontend::watch_group> watchers_;

  std::shared_ptr<const distro::ring> owners_;
  std::uint64_t members_version_ = 0;
  std::map<service_key, service_checkers> services_; ///< the persistent ones
  std::set<service_key> stale_;
  std::optional<service_key> loading_;
  bool are_services_stale_ = true;
  bool are_switches_stale_ = true;
  bool has_read_tables_ = false;
  bool is_reloading_ = false;
  bool is_watching_ = false;
  steady_time reloads_at_{};

  naming::check_schedule schedule_;
  probing::name_cache names_{nullptr};
  pb::ChecksChange verdicts_; ///< proposed by the next step

  std::atomic<std::size_t> targets_{0};
  api::tally delays_;
  std::array<std::array<api::tally, result_words.size()>, kind_words.size()>
      counts_;
};

} // namespace

result<std::shared_ptr<instance_checks>>
instance_checks::start(frontend::job_context jobs, api::row_watches& watches,
                       std::shared_ptr<naming_switches> switches,
                       const settings& with) {
  auto allowed = probing::networks::parse(with.networks);
  MUSTER_TRY(allowed);
  auto out = std::make_shared<instance_check_runner>(
      jobs, watches, std::move(switches), with, std::move(*allowed));
  out->begin();
  return out;
}

} // namespace muster::nacos
