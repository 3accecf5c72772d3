#include "actors/node/monitoring/process_metrics.hpp"

#include <array>
#include <chrono>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <mutex>
#include <numeric>
#include <optional>
#include <utility>

#include "actors/api/tallies.hpp"
#include "actors/node/settings/host_resources.hpp"
#include "actors/node/version/version.hpp"
#include "actors/support/breakers/breaker.hpp"
#include "protocols/base/metrics/metric_list.hpp"

// Weak, because builds with a sanitizer do not link tcmalloc.
extern "C" [[gnu::weak]] int MallocExtension_GetNumericProperty(const char*,
                                                                std::size_t*);

namespace muster {

namespace {

namespace fs = std::filesystem;
using common::metric_list;

constexpr double kib = 1024;

template <class Clock>
double seconds_by() {
  return std::chrono::duration<double>(Clock::now().time_since_epoch()).count();
}

/// Reads the number after the word `key`, or the first one if `key` is empty.
std::optional<double> number_in(const fs::path& file,
                                std::string_view key = {}) {
  std::ifstream in(file);
  for (std::string word; in && word != key;)
    in >> word;
  double out = 0;
  return in >> out ? std::optional(out) : std::nullopt;
}

/// Returns the process's cgroup memory limit, or else the machine's memory.
double memory_limit() {
  if (const auto limit = cgroup_memory_limit())
    return static_cast<double>(*limit);
  return number_in("/proc/meminfo", "MemTotal:").value_or(0) * kib;
}

struct processor_times {
  double at = 0, own = 0;   ///< seconds
  double all = 0, idle = 0; ///< ticks of the machine; 0: not known
};

processor_times read_times() {
  std::ifstream in("/proc/stat");
  std::string name;
  in >> name;
  // user, nice, system, idle, iowait, irq, softirq, steal
  std::array<double, 8> ticks{};
  for (auto& each : ticks)
    in >> each;
  return {seconds_by<std::chrono::steady_clock>(),
          static_cast<double>(std::clock()) / CLOCKS_PER_SEC,
          std::accumulate(ticks.begin(), ticks.end(), 0.0),
          ticks[3] + ticks[4]};
}

void add_pushes(metric_list& out, const char* kind, api::push_tallies& of) {
  const common::metric_labels labels{{"kind", kind}};
  out.counter("muster_pushes_total", "Pushes sent to SDKs", of.sent.get(),
              labels);
  out.counter("muster_pushes_repeated_total",
              "Pushes retried because the SDK did not acknowledge them",
              of.repeated.get(), labels);
  out.gauge("muster_pushes_pending", "Pushes waiting for an acknowledgment",
            of.pending.get(), labels);
  out.timer("muster_push_seconds",
            "Time from sending a push to its acknowledgment",
            of.acknowledged.read(), labels);
}

void add_tallies(metric_list& out) {
  auto& all = api::tallies();
  add_pushes(out, "config", all.config_pushes);
  add_pushes(out, "service", all.service_pushes);
  for (const auto& [api_label, count] :
       {std::pair{"grpc", &all.listens}, {"http", &all.polled_configs}})
    out.gauge("muster_config_listens", "Configs that clients listen to",
              count->get(), {{"door", api_label}});
  out.gauge("muster_grpc_subscriptions", "Services that SDKs subscribe to",
            all.subscriptions.get());
  out.counter("muster_storage_stops_total",
              "Times that storage stopped accepting writes",
              all.store_stops.get());
}

void add_breakers(metric_list& out) {
  for (const auto& each : breakers::list())
    out.gauge("muster_breaker_state",
              "State of a circuit breaker: 0 closed, 1 open, 2 half-open",
              static_cast<int>(each.state),
              {{"system", each.system}, {"target", each.target}});
}

class process_collector final : public prometheus::Collectable {
public:
  explicit process_collector(std::string data_dir)
      : data_dir_(std::move(data_dir)) {}

  metric_list::families Collect() const override {
    metric_list out;
    out.gauge("muster_build_info",
              "Always 1; the version label holds the server version", 1,
              {{"version", std::string(version())}});
    add_times(out);
    add_room(out);
    add_tallies(out);
    add_breakers(out);
    return out.take();
  }

private:
  /// Returns a baseline from seconds ago, however often metrics are scraped.
  processor_times earlier_than(const processor_times& now) const {
    constexpr double seconds_min = 5;
    const std::lock_guard lock(mutex_);
    if (now.at - newer_.at >= seconds_min && now.all > 0)
      older_ = std::exchange(newer_, now);
    return older_;
  }

  void add_times(metric_list& out) const {
    const auto now = read_times();
    const auto before = earlier_than(now);
    out.gauge("process_start_time_seconds",
              "Start time of the process in seconds since the Unix epoch",
              started_);
    out.gauge("process_uptime_seconds", "Seconds since the process started",
              now.at - first_.at);
    out.counter("process_cpu_seconds_total",
                "User and system CPU time of the process in seconds", now.own);
    out.gauge("system_cpu_count", "Number of CPU cores", cores_);
    if (now.at > before.at)
      out.gauge("process_cpu_usage",
                "CPU usage of the process as a fraction of all cores",
                (now.own - before.own) / (now.at - before.at) / cores_);
    if (now.all > before.all)
      out.gauge("system_cpu_usage",
                "CPU usage of the host as a fraction of all cores",
                1 - (now.idle - before.idle) / (now.all - before.all));
    if (const auto load = number_in("/proc/loadavg"))
      out.gauge("system_load_average_1m", "One-minute load average of the host",
                *load);
  }

  void add_room(metric_list& out) const {
    if (const auto used = number_in("/proc/self/status", "VmRSS:"))
      out.gauge("process_resident_memory_bytes",
                "Resident memory of the process in bytes", *used * kib);
    if (std::size_t allocated = 0;
        &MallocExtension_GetNumericProperty != nullptr
        && MallocExtension_GetNumericProperty("generic.current_allocated_bytes",
                                              &allocated)
               != 0)
      out.gauge("muster_allocated_bytes",
                "Heap memory in use, without what the allocator keeps for "
                "reuse",
                static_cast<double>(allocated));
    if (const auto threads = number_in("/proc/self/status", "Threads:"))
      out.gauge("process_threads", "Number of threads in the process",
                *threads);
    if (const auto limit = memory_limit(); limit > 0)
      out.gauge("muster_memory_limit_bytes",
                "Memory limit of the cgroup in bytes, or the host's memory if "
                "there is no limit",
                limit);
    std::error_code ec;
    if (const auto room = fs::space(data_dir_, ec); !ec)
      out.gauge("muster_storage_free_bytes",
                "Free bytes on the file system of the data directory",
                static_cast<double>(room.available));
  }

  const std::string data_dir_;
  const double cores_ = usable_cpus();
  const double started_ = seconds_by<std::chrono::system_clock>();
  const processor_times first_ = read_times();
  mutable std::mutex mutex_;
  mutable processor_times older_ = first_, newer_ = first_;
};

} // namespace

std::shared_ptr<prometheus::Collectable> process_metrics(std::string data_dir) {
  return std::make_shared<process_collector>(std::move(data_dir));
}

} // namespace muster
