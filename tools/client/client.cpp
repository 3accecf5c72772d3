#include "muster/client.hpp"

#include <algorithm>
#include <atomic>
#include <condition_variable>
#include <list>
#include <random>
#include <thread>
#include <utility>

#include "tools/client/snapshot.hpp"

namespace muster::sdk {

namespace {

using std::chrono::milliseconds;

constexpr milliseconds first_delay{250};
constexpr milliseconds longest_delay{30'000};
/// A server that reports changes without end must not be asked without pause.
constexpr milliseconds round_pause{20};

void require(bool holds, const char* rule) {
  if (!holds)
    throw error(error::cause::invalid_options, rule);
}

options checked(options chosen) {
  constexpr std::size_t names_max = 200;
  require(!chosen.endpoints.empty(), "there must be an endpoint");
  for (auto& each : chosen.endpoints) {
    require(each.starts_with("http://") || each.starts_with("https://"),
            "an endpoint must start with http:// or https://");
    each.erase(each.find_last_not_of('/') + 1);
  }
  require(!chosen.names.empty() && chosen.names.size() <= names_max
              && std::ranges::count(chosen.names, "") == 0,
          "there must be 1 to 200 names of configs");
  require(chosen.api == protocol::nacos
              || !(chosen.tenant.empty() || chosen.app.empty()
                   || chosen.env.empty()),
          "Conflux needs a tenant, an application and an environment");
  require(chosen.snapshot_path.empty()
              || chosen.snapshot_key.size() == snapshot_key_bytes,
          "the snapshot's key must have 32 bytes");
  return chosen;
}

bool is_same(const std::optional<config>& one,
             const std::optional<config>& other) {
  return one && other
             ? one->version == other->version && one->content == other->content
             : !one && !other;
}

} // namespace

class client::state {
public:
  explicit state(options chosen)
      : chosen_(checked(std::move(chosen))),
        source_(chosen_.api == protocol::nacos
                    ? nacos_source(chosen_, stop_.get_token())
                    : conflux_source(chosen_, stop_.get_token())) {
    boot();
    thread_ = std::jthread([this] { keep_current(); });
  }
  state(const state&) = delete;
  state& operator=(const state&) = delete;
  ~state() { shutdown(); }

  std::optional<config> get(const std::string& name) const {
    const std::scoped_lock lock(configs_mutex_);
    const auto found = configs_.find(name);
    return found == configs_.end() ? std::nullopt : found->second;
  }

  void on_change(const std::string& name, callback changed) {
    require(std::ranges::count(chosen_.names, name) != 0,
            "the options do not list this config");
    const std::scoped_lock lock(update_mutex_);
    const auto& added = callbacks_.emplace_back(name, std::move(changed));
    if (current().contains(name))
      call(added.second, get(name));
  }

  /// Tries each endpoint, beginning with the one in use.
  void refresh(bool may_be_stale) {
    std::string problems;
    auto cause = error::cause::unavailable;
    const std::size_t first = turn_;
    for (auto turn = first; turn < first + chosen_.endpoints.size(); ++turn)
      try {
        update(endpoint_at(turn), chosen_.names, may_be_stale);
        turn_ = turn;
        is_connected_ = true;
        return;
      } catch (const error& problem) {
        problems += (problems.empty() ? "" : "; ") + endpoint_at(turn) + ": "
                    + problem.what();
        if (problem.why() != error::cause::unavailable)
          cause = problem.why();
      }
    is_connected_ = false;
    throw error(cause, problems);
  }

  bool is_connected() const { return is_connected_ && !stop_.stop_requested(); }

  void shutdown() {
    stop_.request_stop();
    // This waits for a callback, unless the callback itself is the caller.
    const std::scoped_lock lock(update_mutex_);
  }

private:
  const std::string& endpoint_at(std::size_t turn) const {
    return chosen_.endpoints[turn % chosen_.endpoints.size()];
  }

  config_set current() const {
    const std::scoped_lock lock(configs_mutex_);
    return configs_;
  }

  void report(const std::string& problem) const {
    if (chosen_.on_problem && !stop_.stop_requested())
      chosen_.on_problem(problem);
  }

  void call(const callback& changed, const std::optional<config>& now) const {
    try {
      if (!stop_.stop_requested())
        changed(now);
    } catch (const std::exception& problem) {
      report(std::string("a callback has failed: ") + problem.what());
    }
  }

  bool restore(std::string& problems) {
    if (chosen_.snapshot_path.empty())
      return false;
    try {
      auto saved = load_snapshot(chosen_);
      if (!saved)
        throw std::runtime_error("there is no snapshot yet");
      std::erase_if(*saved, [this](const auto& each) {
        return std::ranges::count(chosen_.names, each.first) == 0;
      });
      configs_ = std::move(*saved);
      problems += "; starting from the snapshot";
      return true;
    } catch (const std::runtime_error& problem) {
      problems.append("; ").append(problem.what());
      return false;
    }
  }

  void boot() {
    std::string problems;
    try {
      return refresh(false);
    } catch (const error& problem) {
      if (problem.why() != error::cause::unavailable
          || chosen_.boot == boot_strategy::fail_fast)
        throw;
      problems = problem.what();
    }
    if (restore(problems))
      return report(problems);
    try {
      refresh(true);
    } catch (const error&) {
      if (chosen_.boot != boot_strategy::start_empty)
        throw error(error::cause::unavailable, problems);
    }
    report(problems);
  }

  /// The lock keeps an older result from replacing a newer one.
  void update(const std::string& endpoint,
              const std::vector<std::string>& names, bool may_be_stale) {
    const std::scoped_lock lock(update_mutex_);
    config_set changed;
    for (const auto& name : names)
      changed[name] = source_->fetch(endpoint, name, may_be_stale);
    {
      const std::scoped_lock of_configs(configs_mutex_);
      std::erase_if(changed, [this](const auto& each) {
        const auto was = configs_.find(each.first);
        return was != configs_.end() && is_same(was->second, each.second);
      });
      for (const auto& [name, one] : changed)
        configs_[name] = one;
    }
    is_unsaved_ = is_unsaved_ || !changed.empty();
    save();
    // A callback may add callbacks, which have then had their first call.
    auto each = callbacks_.begin();
    for (auto left = callbacks_.size(); left > 0; --left, ++each)
      if (changed.contains(each->first))
        call(each->second, get(each->first));
  }

  void save() {
    try {
      if (is_unsaved_ && !chosen_.snapshot_path.empty())
        save_snapshot(chosen_, current());
      is_unsaved_ = false;
    } catch (const std::runtime_error& problem) {
      report(std::string("the snapshot is not saved: ") + problem.what());
    }
  }

  void watch() {
    const auto& endpoint = endpoint_at(turn_);
    const source::watcher to{.update =
                                 [&](const std::vector<std::string>& names) {
                                   update(endpoint, names, false);
                                 },
                             .current = [this] { return current(); }};
    try {
      while (!stop_.stop_requested()) {
        source_->watch(endpoint, to);
        pause(round_pause);
      }
    } catch (const error& problem) {
      ++turn_;
      throw error(problem.why(), endpoint + ": " + problem.what());
    }
  }

  void pause(milliseconds time) const {
    std::mutex unused;
    std::unique_lock lock(unused);
    std::condition_variable_any().wait_for(lock, stop_.get_token(), time,
                                           [] { return false; });
  }

  /// Each attempt reads the configs, so it polls if only the watch is broken.
  void keep_current() {
    std::minstd_rand chance(std::random_device{}());
    for (auto delay = first_delay; !stop_.stop_requested();
         delay = std::min(2 * delay, longest_delay)) {
      const auto began = std::chrono::steady_clock::now();
      try {
        if (!is_connected_)
          refresh(false);
        watch();
      } catch (const std::exception& problem) {
        is_connected_ = false;
        report(problem.what());
      }
      if (std::chrono::steady_clock::now() - began > longest_delay)
        delay = first_delay;
      // Clients that lost the same node must not return at the same moment.
      pause(milliseconds(std::uniform_int_distribution(delay.count() / 2,
                                                       delay.count())(chance)));
    }
  }

  const options chosen_;
  std::stop_source stop_;
  const std::unique_ptr<source> source_;
  std::atomic<std::size_t> turn_{0};
  std::atomic<bool> is_connected_{false};

  /// Is held while configs are fetched and while callbacks run.
  std::recursive_mutex update_mutex_;
  std::list<std::pair<std::string, callback>> callbacks_;
  bool is_unsaved_ = false;

  mutable std::mutex configs_mutex_;
  config_set configs_;

  std::jthread thread_; ///< last, so that it ends before what it uses
};

client::client(options chosen)
    : state_(std::make_unique<state>(std::move(chosen))) {}

client::~client() = default;

std::optional<config> client::get(const std::string& name) const {
  return state_->get(name);
}

void client::on_change(const std::string& name, callback changed) {
  state_->on_change(name, std::move(changed));
}

void client::refresh() {
  state_->refresh(false);
}

bool client::is_connected() const {
  return state_->is_connected();
}

void client::shutdown() {
  state_->shutdown();
}

} // namespace muster::sdk
