// The summaries that Consul's web UI requests.
#include <array>
#include <map>
#include <set>

#include "actors/core/catalog/mapping.hpp"
#include "actors/core/catalog/names.hpp"
#include "protocols/apis/consul/v1/base/endpoint.hpp"
#include "protocols/apis/consul/v1/base/json_filters.hpp"
#include "protocols/apis/consul/v1/services/records.hpp"
#include "protocols/apis/consul/v1/services/selection.hpp"
#include "protocols/apis/consul/v1/services/views.hpp"

namespace muster::consul::v1 {

namespace {
namespace ui_api {

/// Check counts, indexed by status.
using tally = std::array<std::size_t, 3>;

void count(tally& in, pb::CheckRecord::Status status) {
  ++in.at(static_cast<std::size_t>(status));
}

json::value list_or_null(const std::set<std::string_view>& all) {
  return all.empty() ? json::value() : json::array(all.begin(), all.end());
}

reply show(const call& c, const json::value& body) {
  return of_groups(
      c, answer(body),
      {groups::all_hosts, groups::all_services, groups::all_checks});
}

json::object whole_node(call& c, const catalog::host& bare) {
  const auto one = c.merged->with_instances(bare);
  auto out = parse_object(
      written([&](json_out& to) { write_node(to, *one.record, {}); }));
  out.erase("Datacenter");
  out.erase("CreateIndex");
  out.erase("ModifyIndex");
  json::array services;
  for (const auto& each : one.services)
    if (c.shows(kind::service, each.second->name()))
      services.push_back(parse_object(
          written([&](json_out& to) { write_service(to, *each.second); })));
  json::array checks;
  for (const auto& each : one.checks)
    if (shows_check(c, *each.second))
      checks.push_back(parse_object(
          written([&](json_out& to) { write_check(to, *each.second); })));
  out.insert({{"Services", services}, {"Checks", checks}});
  return out;
}

reply nodes(call& c) {
  const auto fits = node_summary_filter(c);
  json::array out;
  visit_selected_hosts(c, [&](const catalog::host& each) {
    if (auto one = whole_node(c, each); fits(one))
      out.push_back(std::move(one));
  });
  return show(c, out);
}

reply node(call& c) {
  const auto one = select_host(c);
  if (!one || !c.shows(kind::node, one->record->name()))
    return {.status = 404};
  return show(c, whole_node(c, *one));
}

json::object summary(const call& c, const instances& all, bool has_proxy) {
  std::set<std::string_view> tags, hosts, sources;
  // Instances on one host may each have their own copy of its checks.
  std::set<std::pair<std::string_view, std::string_view>> checks;
  tally states{};
  bool is_native = false;
  for (const auto* one : all) {
    const auto& meta = one->what->meta();
    tags.insert(one->what->tags().begin(), one->what->tags().end());
    hosts.insert(one->on->record->name());
    if (const auto source = meta.find(std::string(catalog::source_key));
        source != meta.end())
      sources.insert(source->second);
    for (const auto* each : checks_of(*one))
      if (checks.emplace(one->on->name, each->id()).second)
        count(states, each->status());
    is_native |= !one->what->connect().empty();
  }
  json::object out{{"Name", all.front()->what->name()},
                   {"Datacenter", c.at.datacenter},
                   {"Tags", list_or_null(tags)},
                   {"Nodes", list_or_null(hosts)},
                   {"ExternalSources", list_or_null(sources)},
                   {"InstanceCount", all.size()},
                   {"ChecksPassing", states[pb::CheckRecord::PASSING]},
                   {"ChecksWarning", states[pb::CheckRecord::WARNING]},
                   {"ChecksCritical", states[pb::CheckRecord::CRITICAL]},
                   {"GatewayConfig", json::object()},
                   {"TransparentProxy", false},
                   {"ConnectNative", is_native},
                   {"ConnectedWithProxy", has_proxy},
                   {"ConnectedWithGateway", false}};
  if (const auto& sort = all.front()->what->kind(); !sort.empty())
    out["Kind"] = sort;
  return out;
}

json::array counted(const std::map<std::string, tally>& all) {
  json::array out;
  for (const auto& [name, states] : all) {
    const auto [critical, warning, passing] = states;
    json::object one{{"Total", critical + warning + passing},
                     {"Passing", passing},
                     {"Warning", warning},
                     {"Critical", critical}};
    if (!name.empty())
      one["Name"] = name;
    out.push_back(std::move(one));
  }
  return out;
}

/// Counts the instances that Nacos does not list, for Muster's console. It
/// reads only what is stored, so Nacos' instances add nothing to its cost.
reply unshared_services(call& c) {
  // Host names are resolved only for sharing.
  const bool is_sharing = static_cast<bool>(c.at.resolve);
  std::map<std::string, tally> by_name;
  c.stored->services().visit({}, [&](const catalog::service& stored) {
    for (const auto* each : instances_in(c, stored, stored.name))
      if (const auto& record = *each->what;
          record.name() != catalog::server_service
          && !(is_sharing && catalog::is_for_services(record)))
        count(by_name[record.name()], status_of(*each));
    return true;
  });
  return show(c, counted(by_name));
}

reply services(call& c) {
  if (c.has("unshared"))
    return unshared_services(c);
  const auto fits = service_summary_filter(c);
  std::set<std::string> proxied;
  c.stored->services().visit({}, [&](const catalog::service& one) {
    if (const auto& first = *one.instances.front().what;
        first.kind() == proxy_kind)
      proxied.insert(groups::lower(mesh_name(first)));
    return true;
  });
  json::array out;
  c.merged->visit_services([&](const catalog::service& one) {
    if (const auto all = instances_in(c, one, one.name); !all.empty())
      if (auto row = summary(c, all, proxied.contains(one.name)); fits(row))
        out.push_back(std::move(row));
  });
  return show(c, out);
}

reply overview(call& c) {
  std::map<std::string, tally> of_nodes, of_services, of_checks;
  c.merged->visit_bare_hosts([&](const catalog::host& bare) {
    const auto one = c.merged->with_instances(bare);
    auto worst = pb::CheckRecord::PASSING;
    for (const auto& [id, each] : one.checks) {
      if (shows_check(c, *each))
        count(of_checks[each->name()], each->status());
      if (each->service_id().empty())
        worst = std::min(worst, each->status());
    }
    count(of_nodes[""], worst);
  });
  c.merged->visit_services([&](const catalog::service& one) {
    for (const auto* each : instances_in(c, one, one.name))
      count(of_services[each->what->name()], status_of(*each));
  });
  return answer({{"Nodes", counted(of_nodes)},
                 {"Services", counted(of_services)},
                 {"Checks", counted(of_checks)}});
}

reply no_metrics_proxy(call& /*c*/) {
  refuse(404, "Metrics proxy is not enabled");
}

constexpr endpoint table[] = {
    {"GET", "/v1/internal/ui/nodes", nodes, reads(kind::node), blocks},
    {"GET", "/v1/internal/ui/node/{node...}", node, reads(kind::node), blocks},
    {"GET", "/v1/internal/ui/services", services, reads(kind::service), blocks},
    {"GET", "/v1/internal/ui/catalog-overview", overview,
     reads(kind::operator_)},
    {"GET", "/v1/internal/ui/metrics-proxy/{path...}", no_metrics_proxy,
     reads(kind::node), local, "404, as while it is off"},
};

} // namespace ui_api
} // namespace

endpoint_list console_endpoints() {
  return ui_api::table;
}

} // namespace muster::consul::v1
