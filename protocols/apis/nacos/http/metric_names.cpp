#include "protocols/apis/nacos/http/metric_names.hpp"

#include <initializer_list>
#include <string_view>
#include <utility>

#include "actors/api/node.hpp"
#include "protocols/apis/nacos/http/configs/routes.hpp"

namespace muster::nacos {

namespace {

using common::metric_labels;
using common::metric_list;
using reading = api::timing::reading;

constexpr std::string_view http_times = "http_server_requests_seconds";
constexpr std::string_view grpc_times = "grpc_server_requests_seconds";
constexpr std::string_view help_text =
    "Muster metric under a compatibility name";
constexpr double ms_per_second = 1'000;
/// The value for queues, tasks and collectors that Muster does not have.
constexpr double no_such_thing = 0;

struct named_value {
  const char* name;
  double value;
};
using named_values = std::initializer_list<named_value>;

/// Sums the requests of one kind over all HTTP API versions and gRPC.
reading requests(const metric_list& all, const char* method,
                 std::initializer_list<const char*> paths,
                 const char* message = nullptr) {
  reading out;
  for (const auto* path : paths)
    all.sum_timer(out, http_times, {{"method", method}, {"uri", path}});
  if (message != nullptr)
    all.sum_timer(out, grpc_times, {{"requestClass", message}});
  return out;
}

reading config_requests(const metric_list& all, const char* method,
                        const char* message) {
  return requests(all, method, {"*/cs/configs", "*/cs/config"}, message);
}

double answered_with(const metric_list& all, const char* status) {
  return all.sum(http_times, {{"status", status}})
         + all.sum(grpc_times, {{"errorCode", status}});
}

/// Adds a gauge that sums other series. It is omitted if they were not
/// measured, because a 0 would look like data loss.
void repeat(metric_list& all, std::string_view name, std::string_view from,
            metric_labels labels = {}, const metric_labels& wanted = {}) {
  if (!all.find(from).empty())
    all.gauge(name, help_text, all.sum(from, wanted), std::move(labels));
}

metric_labels in_module(const char* module_name, const char* name) {
  return {{"module", module_name}, {"name", name}};
}

void monitor(metric_list& all, const char* module_name, named_values values) {
  for (const auto& [name, value] : values)
    all.gauge("nacos_monitor", help_text, value, in_module(module_name, name));
}

void by_version(metric_list& all, std::string_view name, double v1, double v2) {
  all.gauge(name, help_text, v1, {{"version", "v1"}});
  all.gauge(name, help_text, v2, {{"version", "v2"}});
}

void add_config(metric_list& all) {
  auto& counted = api::tallies();
  const auto reads = config_requests(all, "GET", "ConfigQueryRequest");
  const auto writes = config_requests(all, "POST", "ConfigPublishRequest");
  const auto behind = all.sum("muster_raft_commit_index")
                      - all.sum("muster_raft_applied_index");
  repeat(all, "nacos_monitor", "muster_configs",
         in_module("config", "configCount"));
  monitor(all, "config",
          {{"getConfig", reads.count},
           {"publish", writes.count},
           {"longPolling", counted.long_polls.get()},
           {"notifyClientTask", counted.config_pushes.pending.get()},
           {"dumpTask", behind > 0 ? behind : 0},
           {"notifyTask", no_such_thing},
           {"fuzzySearch", configs::fuzzy_searches().get()}});
  for (const auto& [name, times] :
       {std::pair{"readConfigRt", reads},
        {"writeConfigRt", writes},
        {"notifyRt", counted.config_pushes.acknowledged.read()},
        {"dumpRt", reading{}}})
    all.timer("nacos_timer_seconds", help_text, times,
              in_module("config", name));
  by_version(all, "nacos_config_subscriber", counted.polled_configs.get(),
             counted.listens.get());
}

void add_naming(metric_list& all) {
  auto& counted = api::tallies();
  auto& pushes = counted.service_pushes;
  const auto times = pushes.acknowledged.read();
  const auto udp = [&all](const char* event) {
    return all.sum("muster_udp_push_total", {{"event", event}});
  };
  const auto probes = [&all](const char* type) {
    return all.sum("muster_instance_checks_total", {{"type", type}});
  };
  const auto by_udp = all.sum("muster_udp_subscriptions");
  for (const auto* name : {"serviceCount", "domCount"})
    repeat(all, "nacos_monitor", "muster_services", in_module("naming", name));
  repeat(all, "nacos_monitor", "muster_instances",
         in_module("naming", "ipCount"));
  monitor(
      all, "naming",
      {{"subscriberCount", by_udp + counted.subscriptions.get()},
       {"leaderStatus", all.sum("muster_raft_leader", {{"partition", "0"}})},
       {"totalPush", pushes.sent.get() + udp("sent")},
       {"failedPush", pushes.repeated.get() + udp("failed") + udp("given_up")},
       {"emptyPush", counted.empty_pushes.get()},
       {"maxPushCost", times.recent_max * ms_per_second},
       {"avgPushCost", times.recent_mean * ms_per_second},
       {"totalPushCountForAvg", times.count},
       {"totalPushCostForAvg", times.sum * ms_per_second},
       {"pushPendingTaskCount", pushes.pending.get()},
       {"mysqlHealthCheck", probes("mysql")},
       {"httpHealthCheck", probes("http")},
       {"tcpHealthCheck", probes("tcp")},
       {"serviceSubscribedEventQueueSize", no_such_thing},
       {"serviceChangedEventQueueSize", no_such_thing}});
  by_version(all, "nacos_naming_subscriber", by_udp,
             counted.subscriptions.get());
  if (all.find("muster_instances").empty())
    return;
  const auto kept_by = [&all](const char* kind) {
    return all.sum("muster_instances", {{"kind", kind}});
  };
  by_version(all, "nacos_naming_publisher",
             kept_by("heartbeat") + kept_by("persistent"),
             kept_by("connection"));
}

void add_locks(metric_list& all) {
  monitor(all, "lock",
          {{"aliveLockCount", all.sum("muster_locks")},
           {"grpcLockTotal", all.sum("muster_lock_acquires_total")},
           {"grpcLockSuccess", all.sum("muster_lock_acquired_total")},
           {"grpcUnLockTotal", all.sum("muster_lock_releases_total")},
           {"grpcUnLockSuccess", all.sum("muster_lock_released_total")}});
  all.timer("nacos_timer_seconds", help_text,
            requests(all, "", {}, "LockOperationRequest"),
            in_module("lock", "lockHandlerRt"));
}

void add_exceptions(metric_list& all) {
  const auto& counted = api::tallies();
  const auto add = [&all](const char* module_name, named_values values) {
    for (const auto& [name, value] : values)
      all.counter("nacos_exception_total", help_text, value,
                  in_module(module_name, name));
  };
  add("config", {{"db", all.sum("muster_db_errors_total")},
                 {"configNotify", counted.config_pushes.repeated.get()},
                 {"illegalArgument", answered_with(all, "400")},
                 {"nacos", answered_with(all, "500")},
                 {"unhealth", no_such_thing}});
  add("naming",
      {{"disk", counted.store_stops.get()
                    + all.sum("muster_instance_journal_failures_total")},
       {"leaderSendBeatFailed",
        all.sum("muster_peer_messages_dropped_total")}});
}

void add_executor(metric_list& all) {
  const auto threads = all.sum("muster_grpc_threads");
  const auto done = all.sum("muster_grpc_requests_total");
  const auto waiting = api::tallies().sdk_calls_waiting.get();
  const named_values values{{"poolSize", threads},
                            {"corePoolSize", threads},
                            {"maximumPoolSize", threads},
                            {"activeCount", waiting},
                            {"taskCount", done + waiting},
                            {"completedTaskCount", done},
                            {"inQueueTaskCount", no_such_thing}};
  for (const auto& [name, value] : values)
    all.gauge("grpc_server_executor", help_text, value,
              {{"module", "core"}, {"name", name}, {"type", "grpcSdkServer"}});
}

/// Dashboards divide the used heap by its limit.
void add_jvm(metric_list& all) {
  const metric_labels heap{{"area", "heap"}, {"id", "process"}};
  repeat(all, "jvm_memory_used_bytes", "process_resident_memory_bytes", heap);
  repeat(all, "jvm_memory_max_bytes", "muster_memory_limit_bytes", heap);
  repeat(all, "jvm_threads_daemon_threads", "process_threads");
  for (const auto* action : {"end of minor GC", "end of major GC"})
    all.timer("jvm_gc_pause_seconds", help_text, {}, {{"action", action}});
}

/// Batata's label for a route is `path`. Several listeners can share a route.
metric_labels batata_route(const metric_list::series& of) {
  metric_labels out;
  for (const auto& [name, value] : of.label)
    if (name == "uri")
      out.push_back({"path", value});
    else if (name == "method" || name == "status" || name == "listener")
      out.push_back({name, value});
  return out;
}

void add_batata_http(metric_list& all) {
  for (const auto& one : all.find(http_times))
    all.counter("batata_http_requests_total", help_text,
                static_cast<double>(one.summary.sample_count),
                batata_route(one));
  for (auto& one : all.find("muster_http_request_seconds")) {
    one.label = batata_route(one);
    all.add("batata_http_request_duration_seconds", help_text,
            prometheus::MetricType::Histogram, std::move(one));
  }
  reading total;
  all.sum_timer(total, http_times, {});
  all.gauge("batata_http_request_latency_ms", help_text,
            total.count > 0 ? total.sum / total.count * ms_per_second : 0);
}

void add_batata_counters(metric_list& all) {
  const auto& counted = api::tallies();
  const auto beats = requests(all, "PUT", {"*/ns/instance/beat"}).count;
  const named_values values{
      {"batata_http_errors_total",
       all.sum(http_times, {{"outcome", "*_ERROR"}})},
      {"batata_grpc_requests_total", all.sum(grpc_times)},
      {"batata_grpc_errors_total", all.sum(grpc_times, {{"success", "false"}})},
      {"batata_config_publish_total",
       config_requests(all, "POST", "ConfigPublishRequest").count},
      {"batata_config_query_total",
       config_requests(all, "GET", "ConfigQueryRequest").count},
      {"batata_config_delete_total",
       config_requests(all, "DELETE", "ConfigRemoveRequest").count},
      {"batata_config_listen_total",
       requests(all, "POST", {"*/listener"}, "ConfigBatchListenRequest").count},
      {"batata_service_register_total",
       requests(all, "POST", {"*/ns/instance"}, "BatchInstanceRequest").count
           + counted.sdk_registrations.get()},
      {"batata_service_deregister_total",
       requests(all, "DELETE", {"*/ns/instance"}).count
           + counted.sdk_deregistrations.get()},
      {"batata_service_query_total",
       requests(all, "GET", {"*/instance/list"}, "ServiceQueryRequest").count},
      {"batata_service_subscribe_total",
       all.sum(grpc_times, {{"requestClass", "SubscribeServiceRequest"}})},
      {"batata_heartbeat_total", beats},
      {"naming_heartbeats_total", beats},
      {"raft_proposals_total", all.sum("muster_log_entries_total")},
      {"ratelimit_rejected_total", all.sum("muster_limits_refused_total")}};
  for (const auto& [name, value] : values)
    all.counter(name, help_text, value);
}

struct other_name {
  std::string_view name, from;
  /// Selects the series with this label at `value`.
  const char* label = nullptr;
  const char* value = nullptr;
};

constexpr other_name batata_gauges[] = {
    {"batata_grpc_connections", "muster_grpc_clients"},
    {"batata_active_connections", "muster_grpc_clients"},
    {"batata_instance_count", "muster_instances"},
    {"batata_healthy_instance_count", "muster_instances", "healthy", "true"},
    {"batata_cluster_size", "muster_cluster_members"},
    {"batata_cluster_member_count", "muster_cluster_members"},
    {"batata_healthy", "muster_serving"},
    {"batata_uptime_seconds", "process_uptime_seconds"},
    {"raft_term", "muster_raft_term", "partition", "0"},
    {"raft_log_index", "muster_raft_commit_index", "partition", "0"},
    {"naming_services_total", "muster_services"},
    {"naming_instances_total", "muster_instances"},
    {"config_items_total", "muster_configs"},
    {"grpc_connections_active", "muster_grpc_clients"},
    {"grpc_subscriptions_active", "muster_grpc_subscriptions"},
    {"cluster_members_total", "muster_cluster_members"},
    {"cluster_members_healthy", "muster_cluster_members", "state", "UP"},
    {"process_memory_bytes", "process_resident_memory_bytes"},
};

} // namespace

void add_nacos_names(metric_list& all) {
  add_config(all);
  add_naming(all);
  add_locks(all);
  monitor(all, "core", {{"longConnection", all.sum("muster_grpc_clients")}});
  add_exceptions(all);
  add_executor(all);
  add_jvm(all);
}

void add_batata_names(metric_list& all) {
  add_batata_http(all);
  add_batata_counters(all);
  for (const auto& [name, from, label, value] : batata_gauges) {
    metric_labels labels;
    if (label != nullptr)
      labels = {{label, value}};
    repeat(all, name, from, {}, labels);
  }
  for (const auto& [name, from] :
       {std::pair{"batata_config_count", "muster_configs"},
        {"batata_service_count", "muster_services"}})
    for (const auto& one : all.find(from))
      all.gauge(name, help_text, one.gauge.value, one.label);
}

} // namespace muster::nacos
