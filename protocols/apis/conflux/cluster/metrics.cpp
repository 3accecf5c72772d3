#include <set>
#include <utility>

#include "protocols/apis/conflux/access/authorization.hpp"
#include "protocols/apis/conflux/cluster/routes.hpp"
#include "protocols/apis/conflux/watch/notices.hpp"
#include "protocols/base/metrics/metric_list.hpp"
#include "protocols/base/metrics/metrics.hpp"

/// Serves Muster's metrics, adding Conflux names for those that have one.
namespace muster::conflux {

namespace {

using common::label_of;
using common::metric_list;

/// Only this many tenants get their own series.
constexpr std::uint32_t tenants_max = 1'000;
/// After this time, a scrape continues without the tenant metrics.
constexpr milliseconds tenants_wait_max{1'000};

void add_requests(metric_list& all) {
  std::set<std::pair<std::string, std::string>> ours;
  for (auto one :
       all.find("muster_http_request_seconds", {{"product", "conflux"}})) {
    const std::string verb(label_of(one, "method"));
    const std::string path(label_of(one, "uri"));
    ours.emplace(verb, path);
    one.label = {{"method", verb}, {"path", path}};
    all.add("conflux_http_requests_duration_seconds",
            "HTTP request duration in seconds",
            prometheus::MetricType::Histogram, std::move(one));
  }
  for (const auto& one :
       all.find("http_server_requests_seconds", {{"listener", "shared"}})) {
    const std::string verb(label_of(one, "method"));
    const std::string path(label_of(one, "uri"));
    if (ours.contains({verb, path}))
      all.counter("conflux_http_requests_total", "Requests by route and status",
                  static_cast<double>(one.summary.sample_count),
                  {{"method", verb},
                   {"path", path},
                   {"status", std::string(label_of(one, "status"))}});
  }
}

void add_raft(metric_list& all) {
  const auto repeat = [&](const char* as, const char* help, const char* name) {
    all.gauge(as, help, all.sum(name, {{"partition", "0"}}));
  };
  repeat("conflux_raft_is_leader", "1 if this node leads partition 0",
         "muster_raft_leader");
  repeat("conflux_raft_current_term", "Current Raft term of partition 0",
         "muster_raft_term");
  repeat("conflux_raft_last_applied_log_index",
         "Index of the last applied log entry of partition 0",
         "muster_raft_applied_index");
}

std::string text_of(const common::context& request,
                    const result<pb::Found>& tenants) {
  const auto& shared = api_context_of(request);
  metric_list all(request.metrics != nullptr ? request.metrics->collect()
                                             : metric_list::families{});
  add_requests(all);
  add_raft(all);
  for (const auto& [verdict, count] :
       {std::pair{"allowed", shared.rates->allowed.load()},
        {"denied", shared.rates->denied.load()}})
    all.counter("conflux_authz_checks_total", "Authorization checks by result",
                static_cast<double>(count), {{"result", verdict}});
  if (shared.watches)
    all.gauge("conflux_watch_subscribers_total",
              "Watch subscribers on this node",
              static_cast<double>(shared.watches->subscribers.load()));
  if (tenants)
    for (const auto& one : tenants->tenants())
      all.gauge("conflux_configs_total", "Configs in the cluster, by tenant",
                static_cast<double>(one.configs()), {{"tenant", one.name()}});
  return all.text();
}

} // namespace

awaitable<http::response> show_metrics(common::context& request) {
  auto meta = request.request.meta;
  meta.deadline = request.node.time().steady() + tenants_wait_max;
  pb::Read what;
  what.set_tenants(true);
  what.set_limit(tenants_max);
  const auto tenants = co_await read(request.node, meta, std::move(what));
  co_return http::reply(200, "text/plain; version=0.0.4; charset=utf-8",
                        text_of(request, tenants));
}

} // namespace muster::conflux
