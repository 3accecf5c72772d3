#include <algorithm>
#include <optional>
#include <utility>

#include <re2/re2.h>

#include "actors/core/catalog/check_warnings.hpp"
#include "actors/core/config/search_pattern.hpp"
#include "protocols/apis/nacos/codec/instance_json.hpp"
#include "protocols/apis/nacos/codec/names.hpp"
#include "protocols/apis/nacos/codec/resource_name.hpp"
#include "protocols/apis/nacos/http/paged.hpp"
#include "protocols/apis/nacos/naming/handlers.hpp"
#include "protocols/apis/nacos/naming/overview.hpp"

/// Lists of services and instances for operators. They include disabled
/// instances and show actual health, regardless of the protect threshold.
namespace muster::nacos::naming_admin {

namespace {

using catalog::check_warnings;
using common::json_out;
using slot_list = std::vector<std::shared_ptr<api::service_slot>>;
using host_list = std::vector<naming::hosted_ptr>;

constexpr std::size_t filter_bytes_max = 512;
constexpr std::size_t usual_page_size = 100;

template <class Row>
std::span<const Row> on_page(const std::vector<Row>& all, page wanted) {
  const auto range = range_of(wanted, all.size());
  return std::span(all).subspan(range.begin, range.end - range.begin);
}

or_error<page> requested_page(const context& c) {
  return read_page(c.request.params(), usual_page_size,
                   version_of(c) != naming_names::v3);
}

RE2::Options regex_options() {
  // With the default memory limit, a dozen bytes can take 250 ms to compile.
  RE2::Options options(RE2::Quiet);
  options.set_max_mem(std::int64_t{256} << 10U);
  return options;
}

/// Before v3 each list has its own name for the items.
std::string paged(const context& c, page wanted, std::size_t total,
                  std::string_view old_name, std::string_view items) {
  if (version_of(c) == naming_names::v3)
    return page_json(wanted, total, items);
  std::string body;
  json_out out(body);
  out.object().member("count", total).member_raw(old_name, items);
  // Nacos' name in v2. Muster was released with the name of v1.
  if (!is_of_v1(c))
    out.member_raw("instances", items);
  out.end();
  return body;
}

bool wants_overview(const context& c) {
  return truth(c.request.params().get("overview"));
}

bool is_unhealthy(const naming::hosted_ptr& host) {
  return !host->shown->healthy;
}

// -- services -----------------------------------------------------------------

or_error<void> check_filters(const context& c) {
  for (const auto* name : {"serviceNameParam", "groupNameParam", "expr"})
    if (c.request.params().get(name).size() > filter_bytes_max)
      return refuse(invalid(std::string{name} + " is longer than "
                            + std::to_string(filter_bytes_max) + " bytes"));
  return check_naming(c, version_of(c));
}

/// Returns the services sorted by group and name.
awaitable<or_error<slot_list>> services_in(context& c, std::string_view space) {
  api::list_services all{c.request.meta, std::string{space}, {}};
  auto found = co_await common::ask(c.node.namespaces(), std::move(all));
  MUSTER_CO_TRY(found);
  co_return std::move(found->services);
}

void keep_readable(slot_list& all, const access::caller& who) {
  if (!access::may_everything(who))
    std::erase_if(all, [&who](const auto& slot) {
      return !is_readable(who, naming_type, slot->key().view());
    });
}

config::search_pattern containing(std::string_view text,
                                  const common::params& params) {
  return {std::string{"*"}.append(text).append("*"), true,
          truth(params.get("ignoreCase"))};
}

bool looks_like_regex(std::string_view filter) {
  return filter.find_first_of(R"(.+?^$|([{\)") != std::string_view::npos;
}

void keep_named(slot_list& all, const context& c) {
  const auto& params = c.request.params();
  const auto parts = split_grouped(trim(params.get("serviceNameParam")));
  const auto in_group =
      parts.group.empty() ? trim(params.get("groupNameParam")) : parts.group;
  if (parts.service.empty() && in_group.empty())
    return;
  const auto name = containing(parts.service, params);
  const auto group = containing(in_group, params);
  // Nacos reads both filters as parts of a regular expression.
  std::optional<RE2> regex;
  if (is_of_v1(c)
      && (looks_like_regex(in_group) || looks_like_regex(parts.service)))
    regex.emplace(std::string(".*")
                      .append(in_group)
                      .append(".*@@.*")
                      .append(parts.service)
                      .append(".*"),
                  regex_options());
  std::erase_if(all, [&](const auto& slot) {
    const auto& key = slot->key();
    return !(name.matches(key.service) && group.matches(key.group))
           && !(regex && RE2::FullMatch(grouped_name(key), *regex));
  });
}

void keep_by_hosts(slot_list& all, const context& c) {
  const auto& params = c.request.params();
  const auto stored =
      truth(params.get("withWarnings")) ? c.node.catalog() : nullptr;
  const bool needs_hosts = truth(params.get("ignoreEmptyService"))
                           || truth(params.get("hasIpCount"));
  const bool needs_unhealthy = truth(params.get("unhealthyOnly"));
  if (needs_hosts || needs_unhealthy)
    std::erase_if(all, [&](const auto& slot) {
      const auto view = slot->view();
      if (!needs_unhealthy)
        return view->hosts.empty();
      return std::ranges::none_of(view->hosts, is_unhealthy)
             && check_warnings(stored, *view).count() == 0;
    });
}

/// Clients do not receive an instance that is offline, even if it is healthy.
bool is_available(const naming::hosted_ptr& host) {
  return host->shown->healthy && host->shown->enabled;
}

/// Writes members into an open object.
void write_summary(json_out& out, const context& c,
                   const naming::service_view& view) {
  const auto hosts = naming::select(view, {{}, false, true}).hosts;
  const auto healthy = std::ranges::count_if(
      hosts, [](const auto& host) { return host->shown->healthy; });
  out.member("name", view.key.service)
      .member("groupName", view.key.group)
      .member("clusterCount", cluster_names(view).size())
      .member("ipCount", hosts.size())
      .member("healthyInstanceCount", healthy)
      .member("triggerFlag",
              naming::select(view, {}).protect ? "true" : "false");
  if (!wants_overview(c))
    return;
  out.member("availableCount", std::ranges::count_if(hosts, is_available))
      .member("warningCount", check_warnings(c.node.catalog(), view).count());
  write_apis(out, view);
}

void write_row(json_out& out, const context& c,
               const naming::service_view& view) {
  write_summary(out.object(), c, view);
  out.end();
}

/// The members are named like the parameters that change a cluster.
void write_clusters(json_out& out, const context& c,
                    const naming::service_view& view) {
  out.key("clusters").array();
  for (const auto name : cluster_names(view)) {
    const auto settings = shown_cluster(c, view, name);
    out.object()
        .member("clusterName", name)
        .member_raw("healthChecker", settings.health_checker)
        .member("checkPort", settings.check_port)
        .member("useInstancePort4Check", settings.use_instance_port);
    write_metadata(out.key("metadata"), settings.metadata);
    out.end();
  }
  out.end();
}

/// Omits the instances, because there may be thousands.
std::string service_overview(const context& c,
                             const naming::service_view& view) {
  std::string body;
  json_out out(body);
  write_summary(out.object(), c, view);
  write_definition(out, view.definition);
  write_clusters(out, c, view);
  out.end();
  return body;
}

std::string services_json(const context& c, const slot_list& all, page wanted) {
  const bool in_detail = truth(c.request.params().get("withInstances"));
  std::string items;
  json_out out(items);
  out.array();
  for (const auto& slot : on_page(all, wanted))
    if (in_detail)
      out.raw(service_detail_v3(c, *slot->view()));
    else
      write_row(out, c, *slot->view());
  out.end();
  if (in_detail && is_of_v1(c))
    return items;
  return paged(c, wanted, all.size(), "serviceList", items);
}

or_error<naming::service_view_ptr> named_service(context& c) {
  const auto key =
      is_of_v1(c) ? read_service_view(c, naming_names::v1, &missing_framework)
                  : read_service_view(c, version_of(c));
  MUSTER_TRY(key);
  auto view = view_of(c, *key);
  if (!exists(view.get()))
    return refuse(
        {404, wire_code::server_error,
         "service " + grouped_name(key->group, key->name) + " is not found!"});
  return view;
}

std::string catalog_detail_v1(const context& c,
                              const naming::service_view& view) {
  std::string body;
  json_out out(body);
  out.object()
      .key("service")
      .object()
      .member("name", view.key.service)
      .member("groupName", view.key.group)
      .member("protectThreshold", view.definition.protect_threshold)
      .member_raw("selector", selector_of(view.definition))
      .key("metadata");
  write_metadata(out, view.definition.metadata);
  out.end().key("clusters").array();
  for (const auto name : cluster_names(view)) {
    const auto one = shown_cluster(c, view, name);
    out.object()
        .member("serviceName", grouped_name(view.key))
        .member("name", name)
        .member_raw("healthChecker", one.health_checker)
        .member("defaultPort", 80)
        .member("defaultCheckPort", one.check_port)
        .member("useIpPort4Check", one.use_instance_port)
        .member("useIPPort4Check", one.use_instance_port) // before Nacos 3
        .key("metadata");
    write_metadata(out, one.metadata);
    out.end();
  }
  out.end().end();
  return body;
}

// -- instances ----------------------------------------------------------------

/// `address` matches `ip:port` exactly. `search` matches a substring of it or
/// of the cluster name.
void keep_wanted(host_list& all, const common::params& params,
                 const check_warnings& warnings) {
  const bool with_warnings = truth(params.get("withWarnings"));
  const auto address = params.get("address");
  const auto search = trim(params.get("search"));
  if (truth(params.get("unhealthyOnly")))
    std::erase_if(all, [&](const auto& host) {
      return !is_unhealthy(host) && !(with_warnings && warnings.contains(host));
    });
  if (!address.empty() || !search.empty())
    std::erase_if(all, [&](const auto& host) {
      const auto& one = *host->shown;
      const auto at = one.ip + ':' + std::to_string(one.port);
      return (!address.empty() && at != address)
             || (!at.contains(search) && !one.cluster.view().contains(search));
    });
}

/// Without a page, returns all instances as a plain array.
or_error<std::string> instances_json(context& c, std::optional<page> wanted) {
  const auto found = named_service(c);
  MUSTER_TRY(found);
  const auto& view = **found;
  const auto& params = c.request.params();
  const auto name = trim(params.get("clusterName"));
  if (!name.empty() && !cluster_names(view).contains(name))
    return refuse({404, wire_code::server_error,
                   "cluster " + std::string{name} + " is not found!"});
  host_list hosts =
      naming::select(view, {name, truth(params.get("healthyOnly")),
                            !truth(params.get("enabledOnly"))})
          .hosts;
  const check_warnings warnings(c.node.catalog(), view);
  keep_wanted(hosts, params, warnings);
  const bool as_overview = wants_overview(c);
  const auto grouped = grouped_name(view.key);
  std::string items;
  json_out out(items);
  out.array();
  for (const auto& host :
       wanted ? on_page(hosts, *wanted) : std::span(std::as_const(hosts)))
    if (as_overview)
      write_overview(out, view.key, *host, warnings.contains(host),
                     parts_of(c).override_kept);
    else
      write_instance(out, *host->shown, grouped, false);
  out.end();
  if (!wanted)
    return items;
  return paged(c, *wanted, hosts.size(), "list", items);
}

} // namespace

handled_json service_page(context& c) {
  MUSTER_CO_TRY(check_filters(c));
  const auto wanted = requested_page(c);
  MUSTER_CO_TRY(wanted);
  const auto space = space_or_public(c.request.params().get("namespaceId"));
  auto all = co_await services_in(c, space);
  MUSTER_CO_TRY(all);
  // There may be 100,000 services, so the cheapest filter runs first and unused
  // filters cost nothing.
  keep_named(*all, c);
  keep_readable(*all, c.request.caller);
  keep_by_hosts(*all, c);
  co_return services_json(c, *all, *wanted);
}

handled_json service_names_v1(context& c) {
  MUSTER_CO_TRY(check_filters(c));
  const auto& params = c.request.params();
  const RE2 wanted(std::string{params.get("expr")}, regex_options());
  if (!wanted.ok())
    co_return refuse(invalid("expr: " + wanted.error()));
  std::vector<std::string> spaces(1);
  spaces.front() = trim(params.get("namespaceId"));
  if (spaces.front().empty())
    spaces = c.node.services().spaces();
  std::size_t count = 0;
  std::string names;
  json_out out(names);
  out.object();
  for (const auto& space : spaces) {
    auto all = co_await services_in(c, space);
    MUSTER_CO_TRY(all);
    keep_readable(*all, c.request.caller);
    if (all->empty())
      continue;
    out.key(space).array();
    for (const auto& slot : *all)
      if (const auto name = grouped_name(slot->key());
          RE2::PartialMatch(name, wanted)) {
        out.value(name);
        ++count;
      }
    out.end();
  }
  out.end();
  std::string body;
  json_out(body)
      .object()
      .member_raw("services", names)
      .member_raw("META-INF/services", names) // Nacos 3 uses this name
      .member("count", count)
      .end();
  co_return body;
}

handled_json catalog_service(context& c) {
  const auto view = named_service(c);
  MUSTER_CO_TRY(view);
  if (wants_overview(c))
    co_return service_overview(c, **view);
  const auto detail = is_of_v1(c) ? &catalog_detail_v1 : &service_detail_v3;
  co_return detail(c, **view);
}

handled_json instance_page(context& c) {
  if (is_of_v1(c))
    MUSTER_CO_TRY(need_all(c,
                           {"serviceName", "clusterName", "pageNo", "pageSize"},
                           &missing_framework));
  const auto requested = requested_page(c);
  MUSTER_CO_TRY(requested);
  co_return instances_json(c, *requested);
}

handled_json instance_list_admin(context& c) {
  co_return instances_json(c, std::nullopt);
}

key_view statuses_key(const http::request& request) {
  const auto path = request.path_below_context();
  auto key = trim(path.starts_with("/v1/") ? request.params().get("key")
                                           : path.substr(path.rfind('/') + 1));
  std::string_view space;
  if (const auto end = key.find("##"); end != std::string_view::npos) {
    space = key.substr(0, end);
    key.remove_prefix(end + 2);
  }
  const auto parts = split_grouped(key);
  return {space_or_public(space),
          parts.group.empty() ? default_group : parts.group, parts.service};
}

handled_json instance_statuses(context& c) {
  const auto key = statuses_key(c.request);
  if (key.name.empty())
    co_return refuse(missing_framework("key"));
  std::string body;
  json_out out(body);
  out.object().key("ips").array();
  if (const auto view = view_of(c, key))
    for (const auto& host : view->hosts)
      out.value(host->shown->ip + ':' + std::to_string(host->shown->port)
                + (host->shown->healthy ? "_true" : "_false"));
  out.end().end();
  co_return body;
}

awaitable<response> selector_types(context& c) {
  constexpr std::string_view types = R"(["label","none"])";
  co_return is_of_v1(c) ? rest_result(200, {}, types) : envelope(types);
}

} // namespace muster::nacos::naming_admin
