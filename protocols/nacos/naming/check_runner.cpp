#include "protocols/nacos/naming/check_runner.hpp"

#include <algorithm>

#include <spdlog/spdlog.h>
#include <sys/resource.h>

#include "actors/core/distro/ring_of.hpp"
#include "actors/core/model/naming/tables.hpp"
#include "protocols/common/calls/instance_calls.hpp"
#include "protocols/common/calls/io_pool.hpp"
#include "protocols/common/calls/naming_command.hpp"
#include "protocols/common/metric_list.hpp"
#include "protocols/nacos/checks/prober.hpp"
#include "protocols/nacos/codec/health_checker.hpp"
#include "protocols/nacos/naming/last_probes.hpp"
#include "protocols/nacos/naming/stored.hpp"

namespace muster::nacos {

namespace {

using common::awaitable;
using naming::check_target;
using naming_admin::naming_partition;

constexpr milliseconds probe_every{50};
constexpr milliseconds follow_every{500};
constexpr std::size_t begun_at_once_max = 1'000;

/// By `check_kind`, and by `probe_result`.
constexpr std::array kind_words{"tcp", "http", "mysql"};
constexpr std::array result_words{"passed", "failed", "refused", "not_run"};

/// Silent targets must leave descriptors to clients.
std::size_t under_way_max() {
  rlimit files{};
  ::getrlimit(RLIMIT_NOFILE, &files);
  return std::clamp<std::size_t>(files.rlim_cur / 4, 16, 16'384);
}

/// All instances of a service that have a checker and a port.
std::vector<check_target> targets_of(const service_key& key,
                                     const api::service_state& stored) {
  std::vector<check_target> out;
  if (!stored.record)
    return out;
  const auto& clusters = stored.record->clusters();
  std::map<std::string, std::shared_ptr<const naming::health_checker>> checkers;
  pb::ClusterRecord usual;
  usual.set_use_instance_port(true);
  for (const auto& one : stored.instances) {
    const auto found = clusters.find(one.cluster());
    const auto& how = found == clusters.end() ? usual : found->second;
    auto& checker = checkers[one.cluster()];
    if (!checker)
      checker = std::make_shared<const naming::health_checker>(
          parse_checker(how.health_checker())
              .value_or(naming::health_checker{naming::check_kind::none}));
    const auto port = how.use_instance_port() ? one.port() : how.check_port();
    if (checker->kind != naming::check_kind::none && port != 0)
      out.push_back({.service = key,
                     .ip = one.ip(),
                     .port = static_cast<std::uint16_t>(one.port()),
                     .cluster = one.cluster(),
                     .healthy = one.healthy(),
                     .revision = one.revision(),
                     .service_revision = stored.record->revision(),
                     .probed_port = static_cast<std::uint16_t>(port),
                     .checker = checker});
  }
  return out;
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

class threaded_runner final : public check_runner {
public:
  threaded_runner(api::node& node, std::shared_ptr<naming_switches> switches,
                  bool probes, probing::networks allowed)
      : node_(node), switches_(std::move(switches)), probes_(probes),
        schedule_(to_unix_ms(node.time().wall())), prober_(std::move(allowed)),
        thread_({.threads = 1}, node.system(), node.time()) {
    thread_.start();
    thread_.spawn([this] { return keep_following(); });
    thread_.spawn([this] { return keep_probing(); });
  }
  ~threaded_runner() override { stop(); }

  std::shared_ptr<last_probes> results() const override { return results_; }

  void stop() override {
    stops_ = true;
    thread_.stop();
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
  /// From which view, and for which list of members, a service's targets are.
  using stamp = std::pair<std::uint64_t, std::uint64_t>;

  steady_time now() const { return node_.time().steady(); }

  /// A node that is cut off would find everything dead, and members of an older
  /// version apply no verdicts.
  bool may_probe() const {
    if (!probes_ || !switches_->now().checks
        || node_.state() != api::node_state::serving)
      return false;
    return node_.facts().standalone
           || (node_.group(naming_partition).leader.value != 0
               && cluster::check_all_apply(*node_.members(),
                                           model::checks_domain::command_set));
  }

  awaitable<void> keep_following() {
    const auto pause = common::actor_bridge::here().open_inbox();
    while (!stops_) {
      if (!api::is_closed(node_)) {
        co_await follow_tables();
        co_await follow_services();
      }
      const auto next = now() + (read_at_ ? follow_every : probe_every);
      co_await pause->wait(next);
    }
  }

  /// Reads nothing while partition 0 stands still, and never looks at ephemeral
  /// instances.
  awaitable<void> follow_tables() {
    const auto applied = node_.group(naming_partition).applied;
    if (read_at_ == applied)
      co_return;
    pb::ChecksRead what;
    what.set_persistent(probes_);
    what.set_overridden(!read_at_);
    const api::request_meta meta{};
    const common::asker by{node_, meta};
    const auto found = co_await naming_admin::read_stored(by, what, *switches_);
    if (!found)
      co_return;
    read_at_ = applied;
    take(*found);
  }

  void take(const pb::ChecksFound& found) {
    schedule_.set_rules(switches_->now().rules);
    // Overrides expire by their service's actor, which nobody else starts if
    // the instances went with the last process.
    for (const auto& key : found.overridden())
      common::tell(node_.namespaces(),
                   api::open_service{{}, model::to_service_key(key)});
    auto gone = std::exchange(services_, {});
    for (const auto& name : found.persistent()) {
      auto key = model::to_service_key(name);
      if (auto known = gone.extract(key))
        services_.insert(services_.end(), std::move(known));
      else
        services_.emplace(std::move(key), stamp{});
    }
    for (const auto& each : gone)
      set_targets(each.first, {});
  }

  /// A service's view is new after each change of what is stored of it.
  awaitable<void> follow_services() {
    const auto members = node_.members();
    const auto owners = distro::ring_of(*members);
    for (auto& each : services_) {
      const auto view = common::view_of(node_, each.first.view());
      const stamp current{view ? view->version : 0, members->version};
      if (each.second == current)
        continue;
      api::load_service wanted{{}, each.first};
      const auto stored = co_await common::ask(node_.tables(naming_partition),
                                               std::move(wanted));
      if (!stored)
        break;
      each.second = current;
      take_share(each.first, *stored, *owners);
    }
    targets_ = may_probe() ? schedule_.size() : 0;
  }

  void take_share(const service_key& key, const api::service_state& stored,
                  const distro::ring& owners) {
    auto targets = targets_of(key, stored);
    std::erase_if(targets, [&](const check_target& one) {
      // As Nacos names the client of a persistent instance.
      const auto client = one.ip + ':' + std::to_string(one.port) + "#false";
      return owners.responsible(client) != owners.self()
             || !prober_.may_reach(one.ip);
    });
    set_targets(key, std::move(targets));
  }

  void set_targets(const service_key& key, std::vector<check_target> targets) {
    results_->set_targets(key, targets);
    schedule_.set_targets(key, std::move(targets), now());
  }

  awaitable<void> keep_probing() {
    const auto pause = common::actor_bridge::here().open_inbox();
    while (!stops_) {
      const bool is_idle = schedule_.size() + prober_.under_way() == 0;
      if (!is_idle)
        step();
      const auto next = now() + (is_idle ? follow_every : probe_every);
      co_await pause->wait(next);
    }
  }

  void step() {
    const auto at = now();
    const bool is_on = may_probe();
    const auto room =
        std::min(begun_at_once_max, under_way_max_ - prober_.under_way());
    auto orders = schedule_.take_due(at, is_on ? room : 0);
    if (orders.size() == room)
      delays_.add();
    pb::ChecksChange change;
    for (const auto& [order, what, why] : prober_.step(std::move(orders), at)) {
      const auto& target = *order.target;
      const auto kind = static_cast<std::size_t>(target.checker->kind);
      const auto came_to = static_cast<std::size_t>(what);
      counts_[kind][came_to].add();
      results_->put(target, {node_.time().wall(), target.checker->kind,
                             target.probed_port, what, why});
      if (!schedule_.found(order, is_on ? what : naming::probe_result::not_run,
                           at))
        continue;
      spdlog::info("instance {}:{} of {}@@{} in {} is now {}: {} check {}",
                   target.ip, target.port, target.service.group,
                   target.service.service, target.service.space,
                   target.healthy ? "unhealthy" : "healthy", kind_words[kind],
                   result_words[came_to]);
      turn_health(target, *change.add_probed());
      if (change.probed_size() == model::checks_domain::verdicts_max)
        propose(std::exchange(change, {}));
    }
    if (!change.probed().empty())
      propose(change);
  }

  void propose(const pb::ChecksChange& change) {
    common::tell(node_.replica(naming_partition),
                 api::propose{{}, naming_admin::command_of(node_, change)});
  }

  api::node& node_;
  const std::shared_ptr<naming_switches> switches_;
  const bool probes_;
  const std::size_t under_way_max_ = under_way_max();
  std::optional<std::uint64_t> read_at_; ///< applied index of partition 0
  std::map<service_key, stamp> services_;
  naming::check_schedule schedule_;
  checks::prober prober_;
  const std::shared_ptr<last_probes> results_ = std::make_shared<last_probes>();

  std::atomic<bool> stops_{false};
  std::atomic<std::size_t> targets_{0};
  api::tally delays_;
  std::array<std::array<api::tally, result_words.size()>, kind_words.size()>
      counts_;
  common::io_pool thread_; ///< last: it ends before what it uses
};

} // namespace

result<std::shared_ptr<check_runner>>
check_runner::start(api::node& node, std::shared_ptr<naming_switches> switches,
                    const settings& with) {
  auto allowed = probing::networks::parse(with.networks);
  if (!allowed)
    return std::unexpected(allowed.error());
  return std::make_shared<threaded_runner>(node, std::move(switches),
                                           with.probes, std::move(*allowed));
}

} // namespace muster::nacos
