#include "tools/musterctl/operator/run/controller.hpp"

#include <algorithm>
#include <array>
#include <atomic>
#include <climits>
#include <condition_variable>
#include <csignal>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <thread>
#include <utility>
#include <vector>

#include <unistd.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/signal_set.hpp>
#include <boost/json/serialize.hpp>

#include "protocols/apis/k8s/client/follower.hpp"
#include "tools/musterctl/io/environment.hpp"
#include "tools/musterctl/operator/plan/election.hpp"
#include "tools/musterctl/operator/run/reconciler.hpp"

namespace muster::k8s_operator {

namespace {

constexpr milliseconds kube_timeout{10'000};

/// When each cluster is to be reconciled. The threads share only this.
class work_queue {
public:
  void set_clusters(const std::set<std::string>& names) {
    const std::scoped_lock lock(mutex_);
    std::erase_if(due_,
                  [&](const auto& one) { return !names.contains(one.first); });
    for (const auto& name : names)
      due_.try_emplace(name);
    notify();
  }

  bool contains(const std::string& name) {
    const std::scoped_lock lock(mutex_);
    return due_.contains(name);
  }

  /// Never postpones. An empty name means all clusters.
  void schedule(const std::string& name, milliseconds delay = {}) {
    const std::scoped_lock lock(mutex_);
    const auto time = system_clock().steady() + delay;
    for (auto& [each, due] : due_)
      if (name.empty() || name == each)
        due = std::min(due, time);
    notify();
  }

  /// Waits for the cluster that is due first. Returns "" after a stop request.
  std::string take(const std::stop_token& stop) {
    std::unique_lock lock(mutex_);
    while (!stop.stop_requested()) {
      const auto now = system_clock().steady();
      const auto first = std::ranges::min_element(
          due_, {}, [](const auto& one) { return one.second; });
      const auto latest = now + std::chrono::minutes(1);
      if (first != due_.end() && first->second <= now) {
        first->second = latest;
        return first->first;
      }
      has_changed_ = false;
      changed_.wait_for(lock, stop,
                        (first != due_.end() ? first->second : latest) - now,
                        [this] { return has_changed_; });
    }
    return {};
  }

private:
  void notify() {
    has_changed_ = true;
    changed_.notify_one();
  }

  std::mutex mutex_;
  std::condition_variable_any changed_;
  bool has_changed_ = false;
  std::map<std::string, steady_time> due_;
};

/// In a pod, this is the same after a restart of the container, which therefore
/// continues at once.
std::string own_identity() {
  std::array<char, HOST_NAME_MAX + 1> host{};
  ::gethostname(host.data(), host.size() - 1);
  return std::string(host.data()) + '_' + std::to_string(::getpid());
}

/// Changes if a watched object needs a reconciliation. The operator's own
/// status updates do not change it.
std::optional<std::string> fingerprint(const json::value& object) {
  const json::array parts{value_at(object, {"metadata", "uid"}),
                          value_at(object, {"metadata", "generation"}),
                          value_at(object, {"status", "phase"}),
                          is_being_deleted(object), is_pod_ready(object)};
  return json::serialize(parts);
}

/// The cluster that an object of a watch belongs to.
std::string cluster_of(std::string_view plural, std::string_view name) {
  if (plural == "persistentvolumeclaims")
    name.remove_prefix(std::min(name.size(), data_volume.size() + 1));
  return std::string(
      plural == "musterclusters" ? name : name.substr(0, name.rfind('-')));
}

class controller {
public:
  explicit controller(const controller_options& options) : options_(options) {}

  void run() {
    boost::asio::io_context io(1);
    const auto client =
        std::make_shared<k8s::api_client>(source_, system_clock());
    std::vector<std::shared_ptr<k8s::follower>> followers;
    for (const auto* plural :
         {"musterclusters", "pods", "persistentvolumeclaims"})
      followers.push_back(follow(io, client, plural));
    boost::asio::signal_set signals(io, SIGTERM, SIGINT);
    signals.async_wait([&](const boost::system::error_code&, int) {
      for (const auto& one : followers)
        one->stop();
    });
    // The worker ends first, so that the Lease is released after its last
    // write.
    const std::jthread elector(
        [this](const std::stop_token& stop) { elect(stop); });
    const std::jthread worker(
        [this](const std::stop_token& stop) { work(stop); });
    io.run();
  }

private:
  bool is_leader() const { return system_clock().steady() < term_end_.load(); }

  std::shared_ptr<k8s::follower> follow(boost::asio::io_context& io,
                                        std::shared_ptr<k8s::api_client> client,
                                        const std::string& plural) {
    const bool is_resource = plural == "musterclusters";
    const auto store =
        std::make_shared<k8s::collection<std::string>>(&fingerprint);
    auto on_change = [this, store, plural, is_resource,
                      lists = std::uint64_t{0}]() mutable {
      if (is_resource) {
        std::set<std::string> names;
        for (const auto& one : store->objects())
          names.emplace(k8s::name_in(one.first));
        queue_.set_clusters(names);
      }
      for (const auto& id : store->take_changed())
        queue_.schedule(cluster_of(plural, k8s::name_in(id)));
      if (std::exchange(lists, store->lists()) != store->lists()) {
        log_line("listed " + std::to_string(store->objects().size()) + ' '
                 + plural);
        queue_.schedule({});
      }
    };
    return k8s::follower::start(
        io.get_executor(), std::move(client),
        {.path = api_path(options_.settings.space, plural),
         .label_selector = std::string(is_resource ? "" : member_selector)},
        store, {std::move(on_change), &log_line});
  }

  void work(const std::stop_token& stop) {
    kube_client kube(source_, kube_timeout);
    std::map<std::string, reconciler> clusters;
    for (auto name = queue_.take(stop); !name.empty();
         name = queue_.take(stop)) {
      std::erase_if(clusters, [this](const auto& one) {
        return !queue_.contains(one.first);
      });
      if (!is_leader())
        continue;
      auto& cluster = clusters
                          .try_emplace(name, name, options_.settings, kube,
                                       [this] { return is_leader(); })
                          .first->second;
      queue_.schedule(name, cluster.run());
    }
  }

  result<void> bid(kube_client& kube, election& rules) {
    const auto& space = options_.settings.space;
    const auto path = api_path(space, "leases", operator_name);
    const auto stored = kube.find(path);
    MUSTER_TRY(stored);
    const auto now = system_clock().steady();
    const auto lease = rules.bid(*stored, now, system_clock().wall());
    if (!lease) {
      term_end_ = steady_time{};
      return {};
    }
    const bool is_new = stored->is_null();
    MUSTER_TRY(kube.call({.method = is_new ? "POST" : "PUT",
                          .path = is_new ? api_path(space, "leases") : path,
                          .body = json::serialize(*lease)}));
    if (term_end_.exchange(now + rules.term()) <= system_clock().steady())
      queue_.schedule({});
    return {};
  }

  void elect(const std::stop_token& stop) {
    const auto identity = own_identity();
    election rules(identity, options_.lease_seconds);
    kube_client kube(source_, rules.term() / 2);
    std::mutex mutex;
    std::condition_variable_any pause;
    std::unique_lock lock(mutex);
    std::string failure;
    for (bool was_leader = false; !stop.stop_requested();) {
      const auto done = bid(kube, rules);
      const auto reason = done ? std::string() : done.error().message;
      if (std::exchange(failure, reason) != reason && !done)
        log_line(reason);
      if (const bool leads = is_leader();
          std::exchange(was_leader, leads) != leads)
        log_line(identity
                 + (leads ? " is the leader" : " is no longer the leader"));
      pause.wait_for(lock, stop, rules.interval(), [] { return false; });
    }
    const auto path =
        api_path(options_.settings.space, "leases", operator_name);
    const auto stored = kube.find(path);
    if (const auto lease = stored ? rules.release(*stored) : std::nullopt)
      if (kube.call(
              {.method = "PUT", .path = path, .body = json::serialize(*lease)}))
        log_line(identity + " has released the Lease");
  }

  const controller_options& options_;
  const k8s::credential_source source_{};
  work_queue queue_;
  std::atomic<steady_time> term_end_{steady_time{}};
};

} // namespace

result<void> run_controller(controller_options options) {
  if (ctl::variable("KUBERNETES_SERVICE_HOST").empty())
    return fail(errc::failed_precondition,
                "the operator runs only in a Kubernetes pod; install the Helm "
                "chart with --set operator.enabled=true");
  const auto credentials = k8s::load_credentials({});
  MUSTER_TRY(credentials);
  options.settings.space = credentials->default_namespace;
  log_line("managing the MusterClusters of the namespace "
           + options.settings.space);
  controller(options).run();
  return {};
}

} // namespace muster::k8s_operator
