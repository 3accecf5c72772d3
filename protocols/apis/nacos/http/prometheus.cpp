#include "protocols/apis/nacos/http/prometheus.hpp"

#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <utility>
#include <vector>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/utf8.hpp"
#include "protocols/apis/nacos/codec/names.hpp"
#include "protocols/apis/nacos/codec/resource_name.hpp"
#include "protocols/apis/nacos/http/credentials.hpp"
#include "protocols/apis/nacos/http/handlers.hpp"
#include "protocols/apis/nacos/http/metric_names.hpp"
#include "protocols/apis/nacos/http/routes.hpp"
#include "protocols/base/metrics/metrics.hpp"
#include "protocols/base/text/json_out.hpp"
#include "protocols/frontend/auth/basic_credentials.hpp"
#include "protocols/frontend/store/census.hpp"

namespace muster::nacos {

namespace {

using common::metric_list;
using service_views = std::vector<naming::service_view_ptr>;

/// A troubled node can still be scraped, without the counts that time out.
constexpr milliseconds count_wait{1'000};

// -- metrics ------------------------------------------------------------------

using by_space = std::map<std::string, std::uint64_t>;

void add_by_space(metric_list& to, std::string_view name, std::string_view help,
                  by_space counts) {
  counts.emplace(public_namespace, 0);
  for (const auto& [space, count] : counts)
    to.gauge(name, help, static_cast<double>(count),
             {{"namespace", to_utf8(space)}});
}

std::string_view kind_of(const naming::hosted_instance& host) {
  return host.is_synced()                           ? "synced"
         : !host.is_own()                           ? "catalog"
         : !host.shown->ephemeral                   ? "persistent"
         : host.client_id.view().ends_with("#true") ? "heartbeat"
                                                    : "connection";
}

void add_services(metric_list& to, const service_views& views) {
  by_space counts;
  std::map<std::pair<std::string_view, bool>, double> instances;
  for (const auto& view : views) {
    ++counts[view->key.space];
    for (const auto& host : view->hosts)
      ++instances[{kind_of(*host), host->shown->healthy}];
  }
  add_by_space(to, "muster_services", "Services of the cluster",
               std::move(counts));
  for (const auto* kind :
       {"catalog", "connection", "heartbeat", "persistent", "synced"})
    for (const bool healthy : {false, true})
      to.gauge("muster_instances", "Instances of the cluster",
               instances[{kind, healthy}],
               {{"healthy", healthy ? "true" : "false"}, {"kind", kind}});
}

enum class other_names : std::uint8_t { none, batata, all };

awaitable<response> scrape(context& c, other_names with) {
  if (c.metrics == nullptr)
    co_return no_endpoint(c.request);
  metric_list all(c.metrics->collect());
  if (!api::is_closed(c.node)) {
    c.request.meta.deadline = c.node.time().steady() + count_wait;
    const auto views = co_await common::service_views(scope_of(c));
    if (views)
      add_services(all, *views);
    const auto counted = co_await common::count_configs(scope_of(c));
    if (counted)
      add_by_space(all, "muster_configs", "Configs of the cluster", *counted);
  }
  if (with == other_names::all)
    add_nacos_names(all);
  if (with != other_names::none)
    add_batata_names(all);
  co_return http::reply(200, "text/plain;version=0.0.4;charset=utf-8",
                        all.text());
}

awaitable<response> own_metrics(context& c) {
  return scrape(c, other_names::none);
}

awaitable<response> batata_metrics(context& c) {
  return scrape(c, other_names::batata);
}

// -- service discovery --------------------------------------------------------

/// One invalid label name makes Prometheus reject all targets.
std::string label_name(std::string key) {
  for (auto& c : key)
    if (!ascii::is_alnum(c))
      c = '_';
  return key.empty() || ascii::is_digit(key.front()) ? '_' + key : key;
}

void write_target(common::json_out& out, const service_key& key,
                  const naming::instance& one) {
  std::map<std::string, std::string_view> labels{
      {"__meta_namespaceId", key.space},
      {"__meta_groupName", key.group},
      {"__meta_serviceName", key.service},
      {"__meta_clusterName", one.cluster}};
  for (const auto& [name, value] : one.metadata)
    labels.emplace(label_name(std::string(name)), value);
  const std::string ip = one.ip;
  const bool is_bare_v6 = ip.contains(':') && !ip.starts_with('[');
  const auto host = is_bare_v6 ? '[' + ip + ']' : ip;
  out.object().key("targets").array();
  out.value(host + ':' + std::to_string(one.port)).end();
  out.key("labels").object();
  for (const auto& [name, value] : labels)
    out.member(name, value);
  out.end().end();
}

std::string targets_of(const service_views& views, const http::request& asked) {
  const auto only = asked.path_value("service");
  std::string body;
  common::json_out out(body);
  out.array();
  for (const auto& view : views) {
    if ((!only.empty() && view->key.service != only)
        || !is_readable(asked.caller, naming_type, view->key.view()))
      continue;
    const auto shown = naming::select(*view, {});
    for (const auto& host : shown.hosts)
      write_target(out, view->key, *host->shown);
  }
  out.end();
  return body;
}

awaitable<response> discover(context& c) {
  const auto views = co_await common::service_views(
      scope_of(c), c.request.path_value("namespaceId"));
  if (!views)
    co_return error_reply(family::envelope, c.request,
                          to_api_error(views.error()));
  co_return json_reply(targets_of(*views, c.request));
}

// -- routes -------------------------------------------------------------------

/// Prometheus cannot log in for a token, but it supports Basic authentication
/// (RFC 7617). The views are valid until this thread's next call; the
/// dispatcher copies what it needs for longer.
common::shown_credentials read_basic(const http::request& request) {
  auto out = read_credentials(request);
  if (!out.empty())
    return out;
  thread_local common::basic_credentials decoded;
  decoded = common::parse_basic(request.header("Authorization"));
  out.user = decoded.user;
  out.password = decoded.password;
  return out;
}

/// Routes with absolute paths, because `/prometheus` is Batata's metrics at the
/// root and Nacos' discovery under the context path. The first route added for
/// a path wins.
struct whole_paths final : common::product_dependencies {
  void add(std::string path, const common::permission& needs,
           common::handler call) {
    if (const auto [kept, is_new] = taken.insert(std::move(path)); is_new)
      rows.push_back(
          {http::method::get, *kept, needs, common::compat_switch::none, call});
  }

  std::set<std::string> taken{"/actuator/prometheus"};
  std::vector<common::route> rows;
};

constexpr common::permission may_scrape{
    common::scope::metrics, common::action::read, common::resource::fixed,
    "nacos/metrics"};
/// Callers see the services whose instances they are allowed to list.
constexpr common::permission signed_in{
    common::scope::open, common::action::read, common::resource::identity,
    "nacos/prometheus"};

} // namespace

/// Batata uses this path too, so all names are included.
awaitable<response> prometheus_text(context& c) {
  return scrape(c, other_names::all);
}

common::product prometheus_product(const std::string& context_path,
                                   bool discovers) {
  const auto paths = std::make_shared<whole_paths>();
  if (discovers)
    for (const auto* path :
         {"/prometheus", "/prometheus/namespaceId/{namespaceId}",
          "/prometheus/namespaceId/{namespaceId}/service/{service}"})
      paths->add(context_path + path, signed_in, &discover);
  paths->add("/metrics", may_scrape, &own_metrics);
  paths->add("/prometheus", may_scrape, &batata_metrics);
  for (const auto* path :
       {"/v3/console/metrics", "/v3/console/prometheus/metrics"}) {
    paths->add(path, may_scrape, &batata_metrics);
    paths->add(context_path + path, may_scrape, &batata_metrics);
  }
  auto out = product_beside(paths->rows, paths, {});
  out.read_credentials = &read_basic;
  return out;
}

} // namespace muster::nacos
