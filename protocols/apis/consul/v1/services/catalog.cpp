// Nodes and services, written and read without an agent.
#include <map>
#include <set>

#include "actors/core/model/table.hpp"
#include "protocols/apis/consul/v1/base/endpoint.hpp"
#include "protocols/apis/consul/v1/base/lengths.hpp"
#include "protocols/apis/consul/v1/services/datacenters.hpp"
#include "protocols/apis/consul/v1/services/filters.hpp"
#include "protocols/apis/consul/v1/services/namespaces.hpp"
#include "protocols/apis/consul/v1/services/records.hpp"
#include "protocols/apis/consul/v1/services/selection.hpp"
#include "protocols/apis/consul/v1/services/views.hpp"
#include "protocols/base/text/words.hpp"

namespace muster::consul::v1 {

namespace {
namespace catalog_api {

constexpr field register_fields[] = {
    {"Datacenter"},
    {"ID"},
    {"Node"},
    {"Address"},
    {"TaggedAddresses", as::text_map},
    {"NodeMeta", as::text_map},
    {"Service", as::object, service_fields},
    {"Check", as::object, check_fields},
    {"Checks", as::objects, check_fields},
    {"SkipNodeUpdate", as::flag},
    {"Locality", as::object, locality_fields},
    {"PeerName|WriteRequest|Token", as::anything}};
constexpr field deregister_fields[] = {
    {"Datacenter"}, {"Node"},    {"Address"},
    {"ServiceID"},  {"CheckID"}, {"PeerName|WriteRequest|Token", as::anything}};

bool is_stored_so(const call& c, const pb::Registration& what) {
  const auto known = c.stored->find_host(what.host().name());
  if (!known)
    return false;
  auto was = *known->record;
  was.clear_create_index();
  was.clear_modify_index();
  was.clear_is_implicit();
  return what.keeps_host() || to_bytes(was) == to_bytes(what.host());
}

/// Lets an external node come back with a new ID. A `registration_hook`.
void replace_node_id(const call& c, pb::Registration& what,
                     pb::CatalogBatch& afterwards) {
  if (what.keeps_host() || !replaces_external_id(*c.stored, what.host()))
    return;
  // The node that has the ID so far is renamed, and loses what is on it.
  if (const auto* renamed = host_with_id(*c.stored, what.host().id())) {
    c.require(action::write, kind::node, renamed->record->name());
    afterwards.add_changes()->mutable_deregistration()->set_host(renamed->name);
  }
  *afterwards.add_changes()->mutable_registration()->mutable_host() =
      what.host();
  what.mutable_host()->clear_id();
}

reply put(call& c) {
  const auto given = read_body(c, register_fields);
  if (is_for_other(c, string_at(given, "Datacenter")))
    return forwarded(c, "/v1/catalog/register");
  pb::Registration what;
  const auto& host = *what.mutable_host() = read_host(given);
  what.set_keeps_host(flag_at(given, "SkipNodeUpdate"));
  if (is_stored_so(c, what))
    what.set_keeps_host(true);
  else
    authorize_host_write(c, host);
  if (host.address().empty() && !what.keeps_host())
    refuse(500, "Must provide address if SkipNodeUpdate is not set");
  if (given.contains("Service")) {
    const auto& described = object_at(given, "Service");
    require_default_namespace(c, string_at(described, "Namespace"));
    auto& service = *what.add_services() = read_service(described, 500);
    service.set_host(host.name());
    authorize_service_write(c, service);
    // A tag override leaves the service registered by its agent.
    if (const auto on = c.stored->find_host(host.name());
        on && on->services.contains(service.id()))
      service.set_by_agent(on->services.at(service.id())->by_agent());
  }
  auto checks = objects_of(given, "Checks");
  if (given.contains("Check"))
    checks.push_back(object_at(given, "Check"));
  limit_count("The registration", checks.size(), registered_checks_max,
              "checks");
  for (const auto& each : checks) {
    require_default_namespace(c, string_at(each, "Namespace"));
    auto check = read_check(each);
    if (!check.host().empty()
        && !common::same_letters(check.host(), host.name()))
      refuse(500, "Node '" + check.host() + "' for check '" + check.id()
                      + "' doesn't match register request node '" + host.name()
                      + "'");
    check.set_host(host.name());
    authorize_check_write(c, check);
    *what.add_checks() = std::move(check);
  }
  if (what.services().empty() && what.checks().empty())
    c.require(action::write, kind::node, host.name());
  return register_all(c, std::move(what), flag_reply(true), replace_node_id);
}

/// Returns the service, if any. Its writers can deregister it from any node.
std::string service_meant(const call& c, const pb::Deregistration& what) {
  const auto on = c.stored->find_host(what.host());
  if (!on)
    return {};
  auto id = what.service_id();
  if (id.empty() && on->checks.contains(what.check_id()))
    id = on->checks.at(what.check_id())->service_id();
  return on->services.contains(id) ? on->services.at(id)->name() : "";
}

reply erase(call& c) {
  const auto given = read_body(c, deregister_fields);
  if (is_for_other(c, string_at(given, "Datacenter")))
    return forwarded(c, "/v1/catalog/deregister");
  pb::CatalogChange change;
  auto& what = *change.mutable_deregistration();
  what.set_host(string_at(given, "Node"));
  what.set_service_id(string_at(given, "ServiceID"));
  what.set_check_id(string_at(given, "CheckID"));
  if (what.host().empty())
    refuse(500, "Must provide node");
  if (const auto service = service_meant(c, what); service.empty())
    c.require(action::write, kind::node, what.host());
  else if (!c.may(action::write, kind::node, what.host()))
    c.require(action::write, kind::service, service);
  return after(std::move(change), flag_reply(true));
}

reply datacenters(call& c) {
  json::array all(1, json::string(c.at.datacenter));
  for (const auto& other : other_datacenters(c))
    all.emplace_back(other->name);
  return answer(all);
}

reply nodes(call& c) {
  const auto fits = node_filter(c);
  auto body = written([&](json_out& out) {
    out.array();
    visit_selected_hosts(c, [&](const catalog::host& each) {
      if (fits(*each.record))
        write_node(out, *each.record, c.datacenter());
    });
    out.end();
  });
  return json_reply(std::move(body)).of(*c.merged, groups::all_hosts);
}

/// consul-template exits on a name that it rejects, which other APIs may allow.
bool is_listable(std::string_view name_from_other_api) {
  return is_made_of(name_from_other_api, "_-.");
}

using tags_by_service = std::map<std::string, std::set<std::string>>;

tags_by_service tags_of_services(call& c) {
  const auto fits = flat_filter(c);
  tags_by_service out;
  const auto add_service = [&](const catalog::service& one) {
    for (const auto& each : one.instances)
      if (const auto& what = *each.what;
          (what.create_index() != 0 || is_listable(what.name()))
          && c.shows(kind::service, what.name())
          && is_wanted(c, *each.on->record) && fits(each))
        out[what.name()].insert(what.tags().begin(), what.tags().end());
  };
  const auto add_summary = [&](const catalog::spelling_map& spellings) {
    for (const auto& [name, counts] : spellings)
      if (is_listable(name) && c.shows(kind::service, name)) {
        auto& tags = out[name];
        for (const auto& each : counts.tags)
          tags.insert(each.first);
      }
  };
  if (c.has("node-meta") || c.has("filter") || c.has("peer"))
    c.merged->visit_services(add_service);
  else
    c.merged->visit_services(add_service, add_summary);
  return out;
}

reply services(call& c) {
  const auto tags = tags_of_services(c);
  auto said = json_reply(written([&](json_out& out) {
    out.object();
    for (const auto& [name, all] : tags)
      out.key(name).values(all);
    out.end();
  }));
  if (c.has("node-meta") || c.has("filter"))
    return of_groups(c, std::move(said),
                     {groups::all_services, groups::all_hosts})
        .when(wait_end::greater_index);
  return std::move(said).of(*c.merged, groups::all_services);
}

template <bool InMesh>
reply service(call& c) {
  const auto fits = flat_filter(c);
  auto body = written([&](json_out& out) {
    out.array();
    for (const auto* each : select_instances(c, InMesh))
      if (fits(*each))
        write_flat(out, *each, c.datacenter());
    out.end();
  });
  return of_service(c, json_reply(std::move(body)), InMesh)
      .when(wait_end::other_body);
}

template <bool AsList>
reply node(call& c) {
  auto bare = select_host(c);
  if (!bare && c.name.size() > 1)
    bare = c.merged->find_bare_host_by_id(groups::lower(c.name));
  const auto fits = service_filter(c);
  std::string body = AsList ? R"({"Node":null,"Services":null})" : "null";
  if (!bare)
    c.count_as_checked();
  if (bare && c.shows(kind::node, bare->record->name()))
    body = written([&](json_out& out) {
      const auto on = c.merged->with_instances(*bare);
      write_node(out.object().key("Node"), *on.record, c.datacenter());
      if (AsList && on.services.empty() && c.get("filter").empty()) {
        out.member_raw("Services", "null").end();
        return;
      }
      AsList ? out.key("Services").array() : out.key("Services").object();
      for (const auto& [id, each] : on.services)
        if (c.shows(kind::service, each->name()) && fits(*each))
          write_service(AsList ? out : out.key(id), *each);
      out.end().end();
    });
  return of_groups(c, json_reply(std::move(body)),
                   {groups::all_hosts, groups::all_services});
}

constexpr auto of_services = reads(kind::service);
constexpr auto of_nodes = reads(kind::node);
constexpr unsigned query = blocks | discovers | scoped;
constexpr endpoint table[] = {
    {"PUT", "/v1/catalog/register", put, writes(kind::node), scoped | frequent},
    {"PUT", "/v1/catalog/deregister", erase, writes(kind::node),
     scoped | frequent},
    {"GET", "/v1/catalog/datacenters", datacenters, {}, local | tokenless},
    {"GET", "/v1/catalog/nodes", nodes, of_nodes,
     blocks | discovers | index_on_errors},
    {"GET", "/v1/catalog/services", services, of_services,
     query | index_on_errors},
    {"GET", "/v1/catalog/service/{service...}", service<false>, of_services,
     query},
    {"GET", "/v1/catalog/connect/{service...}", service<true>, of_services,
     query},
    {"GET", "/v1/catalog/node/{node...}", node<false>, of_nodes, query},
    {"GET", "/v1/catalog/node-services/{node...}", node<true>, of_nodes, query},
};

} // namespace catalog_api
} // namespace

endpoint_list catalog_endpoints() {
  return catalog_api::table;
}

} // namespace muster::consul::v1
