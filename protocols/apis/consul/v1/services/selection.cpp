#include "protocols/apis/consul/v1/services/selection.hpp"

#include <algorithm>

#include "actors/core/catalog/mapping.hpp"
#include "actors/core/catalog/names.hpp"
#include "actors/core/catalog/stamps.hpp"
#include "actors/core/catalog/watched_rows.hpp"
#include "protocols/apis/consul/v1/cluster/coordinates.hpp"
#include "protocols/apis/consul/v1/cluster/servers.hpp"
#include "protocols/base/text/words.hpp"

namespace muster::consul::v1 {

namespace {

/// Also accepts Nacos names such as `ORDER@@web`.
std::string spelled(const catalog::merged_snapshot& in,
                    std::string_view service) {
  return service.contains("@@") && !in.find_service(service)
             ? catalog::name_in_catalog(catalog::parse_catalog_name(service))
             : std::string(service);
}

std::string origin_of(const call& c, std::string_view node) {
  return groups::lower(node == "_agent" || node == "_ip" ? agent_host(c).name()
                                                         : node);
}

const std::string& node_of(const catalog::instance* one) {
  return one->on->name;
}

bool shows_instance(call& c, const catalog::instance& one) {
  return c.shows(kind::service, one.what->name())
         && c.shows(kind::node, one.on->record->name());
}

template <class Thing, class HostOf>
void sort_by_distance(const call& c, std::string_view node,
                      std::vector<Thing>& all, HostOf host_of) {
  if (node.empty())
    return;
  const auto origin = origin_of(c, node);
  std::vector<std::pair<double, Thing>> ranked;
  ranked.reserve(all.size());
  for (const auto& each : all)
    ranked.emplace_back(distance(c, origin, host_of(each)), each);
  std::ranges::stable_sort(ranked, {}, &std::pair<double, Thing>::first);
  std::ranges::transform(ranked, all.begin(),
                         &std::pair<double, Thing>::second);
}

} // namespace

bool has_tag(const pb::HostedServiceRecord& record, std::string_view tag) {
  return std::ranges::any_of(record.tags(), [tag](const std::string& each) {
    return common::same_letters(each, tag);
  });
}

bool is_wanted(const call& c, const pb::HostRecord& record) {
  for (const auto pair : c.all("node-meta")) {
    const auto key = pair.substr(0, pair.find(':'));
    const auto found = record.meta().find(std::string(key));
    if (found == record.meta().end()
        || found->second != pair.substr(std::min(key.size() + 1, pair.size())))
      return false;
  }
  return c.get("peer").empty();
}

instances instances_in(call& c, const catalog::service& of,
                       std::string_view name) {
  instances out;
  for (const auto& each : of.instances)
    if (shows_instance(c, each))
      out.push_back(&each);
  // Other APIs distinguish `Web` from `web`.
  const auto is_spelled = [name](const auto* one) {
    return one->what->name() == name;
  };
  if (std::ranges::any_of(out, is_spelled))
    std::erase_if(out, [&](const auto* one) {
      return one->what->create_index() == 0 && !is_spelled(one);
    });
  return out;
}

instances instances_of(call& c, std::string_view service, bool in_mesh) {
  instances out;
  if (in_mesh) {
    if (c.shows(kind::service, service))
      c.stored->instances_in_mesh(service, [&](const catalog::instance& one) {
        if (shows_instance(c, one))
          out.push_back(&one);
        return true;
      });
  } else if (auto found = c.merged->find_service(spelled(*c.merged, service))) {
    out = instances_in(c, *found, service);
    c.selected.push_back(std::move(found));
  }
  return out;
}

std::shared_ptr<const catalog::service>
service_if_fully_visible(const call& c, std::string_view service) {
  auto found = c.merged->find_service(service);
  if (!found || found->instances.front().what->name() != service)
    return nullptr;
  if (c.at.acl_enabled)
    for (const auto& each : found->instances)
      if (!c.may(action::read, kind::service, each.what->name())
          || !c.may(action::read, kind::node, each.on->record->name()))
        return nullptr;
  return found;
}

instances select_instances(call& c, bool in_mesh) {
  if (!c.get("sg").empty() || !c.get("sameness-group").empty())
    refuse(500, "sameness groups are not supported in consul CE");
  auto out = instances_of(c, c.named("Missing service name"), in_mesh);
  auto tags = c.all("tag");
  std::erase(tags, "");
  std::erase_if(out, [&](const catalog::instance* one) {
    return !is_wanted(c, *one->on->record)
           || !std::ranges::all_of(
               tags, [&](auto tag) { return has_tag(*one->what, tag); });
  });
  sort_by_distance(c, c.get("near"), out, node_of);
  return out;
}

void visit_selected_hosts(
    call& c, const std::function<void(const catalog::host&)>& visit,
    catalog::instance_filter wanted) {
  const auto near = c.get("near");
  std::vector<std::string> names;
  const auto select = [&](const catalog::host& one) {
    if (!is_wanted(c, *one.record) || !c.shows(kind::node, one.record->name()))
      return;
    if (near.empty())
      visit(one);
    else
      names.push_back(one.name);
  };
  c.merged->visit_bare_hosts(select, wanted);
  sort_by_distance(c, near, names, std::identity{});
  for (const auto& name : names)
    visit(*c.merged->find_bare_host(name));
}

std::shared_ptr<const catalog::host> select_host(const call& c) {
  if (auto known = c.merged->find_bare_host(c.named("Missing node name")))
    return known;
  if (c.of_namespace || c.remote)
    return nullptr;
  auto record = std::make_shared<const pb::HostRecord>(agent_host(c));
  if (!common::same_letters(c.name, record->name())
      && !common::same_letters(c.name, record->id()))
    return nullptr;
  if (auto known = c.merged->find_bare_host(record->name()))
    return known;
  auto out = std::make_shared<catalog::host>();
  out->name = groups::lower(record->name());
  out->checks.insert_or_assign(groups::host_is_alive,
                               std::make_shared<const pb::CheckRecord>(
                                   catalog::alive_check(record->name())));
  out->record = std::move(record);
  return out;
}

void sort_near(const call& c, std::string_view node, instances& all) {
  if (node.empty())
    return;
  const auto origin = origin_of(c, node);
  sort_by_distance(c, origin, all, node_of);
  std::ranges::stable_partition(
      all, [&](const auto* one) { return node_of(one) == origin; });
}

reply of_service(const call& c, reply response, bool in_mesh) {
  if (in_mesh)
    return std::move(response)
        .of(*c.stored, groups::all_services)
        .of(*c.stored, groups::all_checks)
        .of(*c.stored, groups::all_hosts)
        .when(wait_end::other_body);
  const auto name = spelled(*c.merged, c.name);
  response.index = c.merged->index_of_service(name);
  return std::move(response).of(*c.merged, groups::index_of_service(name));
}

/// The greatest stamp alone would not reflect a change in the other groups.
reply of_groups(const call& c, reply response,
                std::initializer_list<std::string_view> all) {
  std::uint64_t digits = 0;
  for (const auto group : all) {
    const auto index = c.merged->index_of(group);
    response.index = std::max({response.index, index, std::uint64_t{1}});
    response.watches.push_back(catalog::name_of_group(group));
    digits += catalog::digits_of(index);
  }
  if (catalog::is_stamp(response.index))
    response.index +=
        catalog::digits_of(digits) - catalog::digits_of(response.index);
  response.ends_wait = wait_end::other_body;
  return response;
}

} // namespace muster::consul::v1
