#include "protocols/apis/admin/status.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include <boost/asio/post.hpp>

#include "actors/core/catalog/check_warnings.hpp"
#include "actors/core/cluster/zones.hpp"
#include "actors/core/fitness/view.hpp"
#include "protocols/apis/admin/routes.hpp"
#include "protocols/base/metrics/metric_list.hpp"
#include "protocols/base/text/json_out.hpp"
#include "protocols/frontend/routing/json_handler.hpp"
#include "protocols/frontend/store/census.hpp"
#include "protocols/frontend/store/questions.hpp"

namespace muster::admin {

namespace {
namespace status_api {

using boost::asio::awaitable;
using common::context;
using common::json_out;

/// An unhealthy cluster still gets a status, without the counts that time out.
constexpr milliseconds count_wait{500};

/// Each is the sum of a metric's series.
constexpr std::pair<std::string_view, std::string_view> sums[] = {
    {"uptimeSeconds", "process_uptime_seconds"},
    {"cpuSeconds", "process_cpu_seconds_total"},
    {"memoryBytes", "process_resident_memory_bytes"},
    {"memoryLimitBytes", "muster_memory_limit_bytes"},
    {"freeBytes", "muster_storage_free_bytes"},
    {"clients", "muster_grpc_clients"},
    {"httpRequests", "http_server_requests_seconds"},
    {"grpcRequests", "muster_grpc_requests_total"},
    {"dnsAnswers", "muster_dns_answers_total"},
    {"pushes", "muster_pushes_total"},
    {"logEntries", "muster_log_entries_total"},
    {"serving", "muster_serving"},
    {"storageStopped", "muster_storage_stopped"},
    {"rebuilding", "muster_raft_rebuilding"},
    {"tablesUndecided", "muster_table_comparisons_undecided_total"},
    {"auditLost", "muster_audit_lost_total"},
    {"mirrorLagSeconds", "muster_db_lag_seconds"},
    {"zoneDependent", "muster_raft_zone_dependent_partitions"},
};

/// The numbers of the partitions whose gauge is above 0.
void write_partitions(json_out& out, const common::metric_list& all,
                      std::string_view metric) {
  out.array();
  for (const auto& series : all.find(metric))
    if (series.gauge.value > 0)
      out.raw(common::label_of(series, "partition"));
  out.end();
}

/// The voters of the partitions that this node leads. Every replica reports a
/// partition without a leader, so that its voters are still known.
void write_voters(json_out& out, const api::node& node,
                  const common::metric_list& all) {
  const auto members = node.members();
  out.array();
  for (const auto& series : all.find("muster_raft_term")) {
    const auto number =
        std::stoull(std::string(common::label_of(series, "partition")));
    const auto group = node.group(partition_id{number});
    if (!group.voters
        || (group.leader != members->self && group.leader != node_id{}))
      continue;
    out.object().member("partition", std::uint64_t{number});
    out.key("voters").array();
    for (const auto id : *group.voters)
      if (const auto* voter = members->find(id))
        out.value(voter->address());
    out.end();
    if (const auto zone = cluster::critical_zone(*members, *group.voters))
      out.member("criticalZone", *zone);
    out.end();
  }
  out.end();
}

std::string_view route_name(const fitness::peer_view& peer) {
  if (peer.via != node_id{})
    return "relayed";
  return peer.link_works ? "direct" : "none";
}

void write_fitness(json_out& out, const api::node& node) {
  const auto members = node.members();
  const auto view = node.fitness();
  out.key("unreachable").array();
  for (const auto& each : members->all)
    if (const auto* peer = view ? view->find(each.id) : nullptr;
        each.state == cluster::member_state::down
        || (peer != nullptr && peer->is_link_faulty))
      out.value(each.address());
  out.end();
  if (!view)
    return;
  out.key("fitness")
      .object()
      .member("cause", fitness::name_of(view->own.cause))
      .member("stepsAside", view->own.steps_aside)
      .end();
  out.key("links").array();
  for (const auto& each : members->all) {
    const auto* peer = view->find(each.id);
    if (peer == nullptr)
      continue;
    const auto* relay = members->find(peer->via);
    out.object()
        .member("address", each.address())
        .member("route", route_name(*peer))
        .member("via", relay != nullptr ? relay->address() : std::string())
        .end();
  }
  out.end();
}

std::string own_figures(const api::node& node,
                        const common::metrics_registry& metrics) {
  const common::metric_list all(metrics.collect());
  std::string json;
  json_out out(json);
  out.object().member("address", node.members()->own().address());
  for (const auto& [name, metric] : sums)
    out.member(name, all.sum(metric));
  out.member("httpErrors", all.sum("http_server_requests_seconds",
                                   {{"outcome", "SERVER_ERROR"}}));
  write_partitions(out.key("leads"), all, "muster_raft_leader");
  write_partitions(out.key("leaderless"), all,
                   "muster_raft_leaderless_seconds");
  write_partitions(out.key("replicas"), all, "muster_raft_term");
  write_voters(out.key("voters"), node, all);
  write_fitness(out, node);
  out.key("warnings").array();
  for (const auto& each : metrics.warnings())
    out.object()
        .member("code", each.code)
        .member("message", each.message)
        .member("runbook", "troubleshooting/warnings.md#" + each.code)
        .end();
  out.end();
  out.end();
  return json;
}

void write_members(json_out& out, const api::node& node) {
  const auto members = node.members();
  const auto leader = node.facts().standalone
                          ? members->self
                          : node.group(partition_id{0}).leader;
  out.key("members").array();
  for (const auto& each : members->all)
    out.object()
        .member("address", each.address())
        .member("state", cluster::name_of(each.state))
        .member("version", each.version)
        .member("zone", cluster::zone_of(each))
        .member("isSelf", each.id == members->self)
        .member("isLeader", each.id == leader)
        .end();
  out.end();
}

void write_services(json_out& out, const api::catalog_ptr& stored,
                    const std::vector<naming::service_view_ptr>& views) {
  std::size_t instances = 0;
  std::size_t unhealthy = 0;
  std::size_t warnings = 0;
  std::size_t down = 0;
  for (const auto& view : views) {
    const auto sick = static_cast<std::size_t>(std::ranges::count_if(
        view->hosts, [](const auto& host) { return !host->shown->healthy; }));
    instances += view->hosts.size();
    unhealthy += sick;
    warnings += catalog::check_warnings(stored, *view).count();
    down += sick != 0 && sick == view->hosts.size() ? 1U : 0U;
  }
  out.member("services", views.size())
      .member("servicesDown", down)
      .member("instances", instances)
      .member("instancesUnhealthy", unhealthy)
      .member("instancesWarning", warnings);
}

awaitable<void> write_counts(json_out& out, context& c) {
  const auto now = c.node.time().steady();
  const api::request_meta meta{c.request.meta.trace, now + count_wait};
  const common::call_scope by{c.node, meta};
  const auto views = co_await common::service_views(by);
  if (views)
    write_services(out, c.node.catalog(), *views);
  const auto configs = co_await common::count_configs(by);
  if (!configs)
    co_return;
  std::uint64_t total = 0;
  for (const auto& [space, count] : *configs)
    total += count;
  out.member("configs", total);
}

awaitable<http::response> show_status(context& c) {
  std::string json;
  json_out out(json);
  out.object().member("partitions", c.node.facts().partitions + 1);
  write_members(out, c.node);
  out.key("figures").array();
  if (c.metrics != nullptr)
    out.raw(own_figures(c.node, *c.metrics));
  if (!c.node.facts().standalone) {
    const auto others = co_await common::ask_members(
        c.node, c.request.meta, common::question_about(status_topic));
    if (others)
      for (const auto& figures : others->answers)
        out.raw(figures);
  }
  out.end();
  if (!api::is_closed(c.node))
    co_await write_counts(out, c);
  out.end();
  co_return frontend::json_response(std::move(json));
}

/// The status summarizes metrics, so it needs the permission to read those.
constexpr common::route rows[] = {
    {.verb = http::method::get,
     .pattern = "/v1/cluster/status",
     .needs = {.where = common::scope::admin,
               .what = common::action::read,
               .of = common::resource::fixed,
               .fixed_name = "nacos/metrics",
               .served = common::availability::while_lagging},
     .call = &show_status,
     .traits = common::route_trait::urgent}};

struct exposure_parts final : common::product_dependencies {
  std::function<std::string()> report;
};

awaitable<http::response> show_exposure(context& c) {
  co_return frontend::json_response(c.dependencies<exposure_parts>().report());
}

/// For administrators only, because the report names weak accounts.
constexpr common::route exposure_rows[] = {
    {.verb = http::method::get,
     .pattern = "/v1/cluster/exposure",
     .needs = {common::scope::accounts, common::action::read,
               common::resource::fixed, "console/exposure"},
     .call = &show_exposure,
     .traits = common::route_trait::urgent}};

} // namespace status_api
} // namespace

common::product status_product() {
  auto out = http_product();
  out.routes = status_api::rows;
  return out;
}

common::product exposure_product(std::function<std::string()> report) {
  auto parts = std::make_shared<status_api::exposure_parts>();
  parts->report = std::move(report);
  auto out = http_product();
  out.routes = status_api::exposure_rows;
  out.parts = std::move(parts);
  return out;
}

api::question_handler
status_query_handler(const api::node& node, common::io_pool& pool,
                     std::shared_ptr<const common::metrics_registry> metrics) {
  return [&node, &pool, from = std::move(metrics)](
             const std::string& /*question*/,
             const std::function<void(result<std::string>)>& say) {
    // Some metrics are read from files, and actors must not block on that.
    boost::asio::post(pool.io(0), [&node, from, say] {
      say(status_api::own_figures(node, *from));
    });
  };
}

} // namespace muster::admin
