#include "protocols/apis/xds/mapping/registry_view.hpp"

#include <algorithm>
#include <functional>
#include <utility>

#include "actors/core/base/ascii.hpp"
#include "protocols/apis/xds/mapping/hosts.hpp"
#include "protocols/apis/xds/mapping/listeners.hpp"
#include "protocols/apis/xds/mapping/localities.hpp"
#include "protocols/apis/xds/mapping/routes.hpp"
#include "protocols/apis/xds/mapping/service_entry.hpp"
#include "protocols/apis/xds/mapping/wire_values.hpp"
#include "protocols/apis/xds/rules/names.hpp"
#include "xds/cluster.pb.h"

namespace muster::xds {

namespace {

constexpr std::size_t index_of(resource_type type) noexcept {
  return static_cast<std::size_t>(type);
}

/// Appends the names of the clusters that a service's routes lead to.
void add_destinations(const service_resources* of,
                      std::vector<std::string>& to) {
  if (of == nullptr || !of->routing)
    return;
  for (const auto& one : of->routing->routes)
    for (const auto* list : {&one.targets, &one.mirrors})
      for (const auto& goal : *list)
        to.push_back(cluster_name(goal.service, goal.subset));
}

bool switches_to_dns(const service_resources& was, const service_resources& is,
                     std::size_t client) {
  return std::ranges::any_of(is.clusters, [&](const cluster_resources& one) {
    const auto* before = was.find_cluster(one.subset);
    return one.uses_dns[client] && before != nullptr
           && !before->uses_dns[client];
  });
}

bool has_same_clusters(const service_resources& a, const service_resources& b,
                       std::size_t client) {
  return std::ranges::equal(
      a.clusters, b.clusters, [client](const auto& x, const auto& y) {
        return x.subset == y.subset
               && has_same_content(x.cluster[client], y.cluster[client]);
      });
}

/// The routes of one listener, which serve every host name.
encoded_ptr route_table_of(std::string_view service, std::string_view routes) {
  const std::string any_domain = "*";
  std::string table;
  append_virtual_host(table, service, {&any_domain, 1}, routes);
  return make_encoded(std::move(table));
}

} // namespace

std::uint64_t client_scope::hash() const {
  auto out = std::hash<const void*>{}(caller.get()) + listener_port * 4U
             + std::to_underlying(kind) * 2U + (is_source_delta ? 1U : 0U);
  for (const auto* text : {&space, &listener_address, &source_cluster,
                           &place.region, &place.zone, &place.sub_zone})
    out = stable_hash(*text, out);
  for (const auto& name : services)
    out = stable_hash(name, out);
  for (const auto& [key, value] : labels)
    out = stable_hash(value, stable_hash(key, out));
  return out;
}

encoded_ptr service_entry_cache::find(const service_resources& service,
                                      const mapping_settings& settings) {
  if (!service.view || service.yields_service_entry)
    return nullptr;
  if (entries_.size() >= purge_at_) {
    std::erase_if(entries_, [](const auto& each) {
      return each.second.source.expired();
    });
    purge_at_ = entries_.size() + entries_.size() / 4 + 16;
  }
  auto& known = entries_[service.view.get()];
  if (known.source.expired()) {
    std::vector<std::string> reported_elsewhere;
    auto bytes =
        encode_service_entry(*service.view, settings, reported_elsewhere);
    known = {service.view,
             bytes.empty() ? nullptr : make_encoded(std::move(bytes))};
  }
  return known.body;
}

// -- services -----------------------------------------------------------------

std::string_view registry_view::home() const {
  return scope_->space.empty() ? public_namespace : scope_->space;
}

bool registry_view::may_read(const service_resources& service) const {
  return access::may({.who = scope_->caller, .from = {}}, access::action::read,
                     service.permission);
}

bool registry_view::is_listed(const service_resources& service) const {
  return (scope_->space.empty() || service.key.space == scope_->space)
         && (scope_->services.empty()
             || scope_->services.contains(service.name))
         && may_read(service);
}

/// A client that names its services also needs the destinations of their
/// routes.
bool registry_view::is_listed(const service_resources& service,
                              const cluster_resources& cluster) const {
  if (is_listed(service))
    return true;
  if (!destinations_) {
    std::vector<std::string> names;
    for (const auto& name : scope_->services)
      if (const auto* named = readable(name); named && is_listed(*named))
        add_destinations(named, names);
    destinations_.emplace(names.begin(), names.end());
  }
  return destinations_->contains(cluster.name) && may_read(service);
}

const service_resources*
registry_view::with_hosts(const service_key& key) const {
  const auto* found = readable(canonical_name(key));
  return found != nullptr && found->has_hosts() ? found : nullptr;
}

const service_resources*
registry_view::readable(std::string_view canonical) const {
  const auto found = snapshot_->services.find(canonical);
  return found != snapshot_->services.end() && may_read(*found->second)
             ? found->second.get()
             : nullptr;
}

const service_resources*
registry_view::by_full_host(std::string_view host) const {
  const service_resources* out = nullptr;
  for (const auto& key :
       parse_full_host(host, snapshot_->settings->domain_suffix))
    if (const auto* found = with_hosts(key);
        found != nullptr
        && (out == nullptr
            || (key.space == out->key.space && found->since < out->since)))
      out = found;
  return out;
}

/// Routes use canonical names, so these come first.
const service_resources*
registry_view::by_cluster_name(std::string_view name) const {
  if (const auto* found = readable(name))
    return found;
  if (const auto* found =
          readable(canonical_name(parse_name(name, public_namespace))))
    return found;
  return by_full_host(name);
}

/// Full hosts come first, so that nobody can capture one by registering it as
/// the name of a service.
const service_resources*
registry_view::by_listener_name(std::string_view name) const {
  if (name.contains('|'))
    return nullptr;
  if (const auto* found = by_full_host(name))
    return found;
  const auto* found = with_hosts(parse_name(name, home()));
  if (const auto key = parse_platform_host(name))
    if (const auto* other = with_hosts(*key);
        other != nullptr && (found == nullptr || other->since < found->since))
      found = other;
  // A Dubbo service's name has colons of its own, so the port comes last.
  if (const auto host = without_port(name);
      found == nullptr && host != name && without_port(host) == host)
    return by_listener_name(host);
  return found;
}

const service_resources*
registry_view::service_at(std::string_view host) const {
  if (scope_->kind == client_kind::grpc)
    return by_listener_name(host);
  const auto domain = ascii::lower(without_port(host));
  std::vector<const service_resources*> candidates;
  for (const auto& [name, service] : snapshot_->services)
    if (domain.starts_with(ascii::lower(service->key.service))
        && service->has_hosts() && is_listed(*service))
      candidates.push_back(service.get());
  const auto domains =
      assign_hosts(candidates, home(), snapshot_->settings->domain_suffix);
  for (std::size_t i = 0; i < candidates.size(); ++i)
    if (std::ranges::count(domains[i], domain) != 0)
      return candidates[i];
  return nullptr;
}

const service_resources*
registry_view::by_route_name(std::string_view name) const {
  if (!name.ends_with(route_suffix))
    return nullptr;
  name.remove_suffix(route_suffix.size());
  return by_listener_name(name);
}

const cluster_resources*
registry_view::find_cluster(std::string_view name) const {
  const auto [service_name, subset_name] = split_cluster_name(name);
  const auto* service = by_cluster_name(service_name);
  return service != nullptr ? service->find_cluster(subset_name) : nullptr;
}

// -- resources ----------------------------------------------------------------

encoded_ptr registry_view::cluster_of(const cluster_resources& target) const {
  const auto client = std::to_underlying(scope_->kind);
  if (scope_->source_cluster.empty() || target.uses_dns[client])
    return target.cluster[client];
  wire::Cluster changed;
  changed.ParseFromString(target.cluster[client]->bytes);
  changed.clear_eds_cluster_config();
  set_config_source(*changed.mutable_eds_cluster_config()->mutable_eds_config(),
                    {scope_->source_cluster, scope_->is_source_delta});
  return make_encoded(changed.SerializeAsString());
}

encoded_ptr registry_view::endpoints_of(const cluster_resources& target) const {
  const auto client = std::to_underlying(scope_->kind);
  if (!target.by_locality)
    return target.endpoints[client];
  auto& known = encoded_for_scope_[&target];
  if (!known)
    known = encode_endpoints(localized(target.by_locality->members[client],
                                       target.by_locality->policy,
                                       scope_->place, scope_->labels));
  return known;
}

encoded_ptr registry_view::routes_of(const service_resources& service) const {
  if (!service.has_routes_by_client)
    return service.routes[std::to_underlying(scope_->kind)];
  auto& known = encoded_for_scope_[&service];
  if (!known)
    known = encode_routes_for(scope_->kind, service, *service.route_policy,
                              scope_->labels, home());
  return known;
}

encoded_ptr registry_view::outbound_listener() const {
  if (!snapshot_->settings->has_outbound_listener
      || scope_->kind != client_kind::envoy)
    return nullptr;
  return make_encoded(encode_outbound_listener(
      scope_->listener_address, scope_->listener_port,
      {scope_->source_cluster, scope_->is_source_delta}));
}

encoded_ptr registry_view::outbound_routes() const {
  if (outbound_routes_ || !snapshot_->settings->has_outbound_routes)
    return outbound_routes_;
  std::vector<const service_resources*> services;
  for (const auto& [name, service] : snapshot_->services)
    if (service->has_hosts() && is_listed(*service))
      services.push_back(service.get());
  const auto domains =
      assign_hosts(services, home(), snapshot_->settings->domain_suffix);
  auto table = start_route_table();
  for (std::size_t i = 0; i < services.size(); ++i)
    if (!domains[i].empty())
      append_virtual_host(table, services[i]->name, domains[i],
                          routes_of(*services[i])->bytes);
  return outbound_routes_ = make_encoded(std::move(table));
}

encoded_ptr registry_view::find_routes(std::string_view name) const {
  if (name == outbound_name)
    return outbound_routes();
  const auto* service = by_route_name(name);
  if (service == nullptr)
    return nullptr;
  return route_table_of(service->name, routes_of(*service)->bytes);
}

std::optional<route_preview>
registry_view::preview_routes(const resource_view& earlier,
                              std::string_view name) const {
  if (scope_->kind != client_kind::grpc)
    return std::nullopt;
  const auto& other = static_cast<const registry_view&>(earlier);
  const auto* was = other.by_route_name(name);
  const auto* is = by_route_name(name);
  if (was == nullptr || is == nullptr)
    return std::nullopt;
  const auto client = std::to_underlying(scope_->kind);
  auto routes = other.routes_of(*was)->bytes;
  const auto known = clusters_of_routes(routes);
  route_preview out;
  for (const auto& added : clusters_of_routes(routes_of(*is)->bytes)) {
    const auto* found = find_cluster(added);
    if (found == nullptr || known.contains(added))
      continue;
    append_unreachable_route(routes, added);
    out.clusters.push_back(added);
    if (!found->uses_dns[client])
      out.endpoints.push_back(added);
  }
  if (out.clusters.empty())
    return std::nullopt;
  out.body = route_table_of(was->name, routes);
  return out;
}

encoded_ptr registry_view::find(resource_type type,
                                std::string_view name) const {
  switch (type) {
  case resource_type::cluster:
  case resource_type::endpoints: {
    const auto* found = find_cluster(name);
    if (found == nullptr)
      return nullptr;
    return type == resource_type::cluster ? cluster_of(*found)
                                          : endpoints_of(*found);
  }
  case resource_type::listener:
    if (name == outbound_name)
      return outbound_listener();
    if (by_listener_name(name) == nullptr)
      return nullptr;
    return make_encoded(
        encode_api_listener(std::string(name).append(route_suffix)));
  case resource_type::routes:
    return find_routes(name);
  case resource_type::service_entry:
    break;
  }
  const auto* service = readable(name);
  return service != nullptr ? entries_.find(*service, *snapshot_->settings)
                            : nullptr;
}

encoded_ptr registry_view::find_listed(resource_type type,
                                       std::string_view name) const {
  if (type == resource_type::listener)
    return name == outbound_name ? outbound_listener() : nullptr;
  const auto [service_name, subset_name] = split_cluster_name(name);
  const auto* service = readable(service_name);
  if (service == nullptr)
    return nullptr;
  if (type == resource_type::service_entry)
    return is_listed(*service) ? find(type, name) : nullptr;
  const auto* found = service->find_cluster(subset_name);
  return found != nullptr && found->name == name && is_listed(*service, *found)
             ? cluster_of(*found)
             : nullptr;
}

const std::vector<resource>& registry_view::listed(resource_type type) const {
  auto& known = listed_[index_of(type)];
  if (known)
    return *known;
  auto& out = known.emplace();
  if (type == resource_type::listener) {
    if (auto body = outbound_listener())
      out.push_back({outbound_name, std::move(body)});
    return out;
  }
  for (const auto& [name, service] : snapshot_->services)
    if (type == resource_type::cluster) {
      for (const auto& one : service->clusters)
        if (is_listed(*service, one))
          out.push_back({one.name, cluster_of(one)});
    } else if (is_listed(*service)) {
      if (auto body = entries_.find(*service, *snapshot_->settings))
        out.push_back({service->name, std::move(body)});
    }
  return out;
}

// -- changes ------------------------------------------------------------------

/// Also false if the service may have gained or lost a host.
bool registry_view::has_same_routes(const service_resources& a,
                                    const service_resources& b) const {
  const auto client = std::to_underlying(scope_->kind);
  if (a.since != b.since
      || !has_same_content(a.routes[client], b.routes[client]))
    return false;
  return (!a.has_routes_by_client && !b.has_routes_by_client)
         || has_same_rule(a, b);
}

void registry_view::note_change(const service_resources* was,
                                const service_resources* is,
                                changes_by_type& to) const {
  const auto& either = is != nullptr ? *is : *was;
  if (was == is || !may_read(either))
    return;
  const auto note = [&](resource_type type) -> view_changes& {
    auto& changes = to[index_of(type)];
    add_keys_of(either.key, snapshot_->settings->domain_suffix, changes.keys);
    return changes;
  };
  const auto client = std::to_underlying(scope_->kind);
  const bool came_or_went = was == nullptr || is == nullptr;
  note(resource_type::endpoints);
  note(resource_type::service_entry).listed.push_back(either.name);
  if (came_or_went || was->has_hosts() != is->has_hosts())
    note(resource_type::listener);
  if (came_or_went || !has_same_clusters(*was, *is, client)) {
    auto& changes = note(resource_type::cluster);
    changes.switches_to_dns =
        changes.switches_to_dns
        || (!came_or_went && switches_to_dns(*was, *is, client));
    for (const auto* side : {was, is})
      if (side != nullptr)
        for (const auto& one : side->clusters)
          changes.listed.push_back(one.name);
  }
  if (scope_->services.contains(either.name))
    for (const auto* side : {was, is})
      add_destinations(side, to[index_of(resource_type::cluster)].listed);
  if (came_or_went || !has_same_routes(*was, *is)) {
    auto& keys = note(resource_type::routes).keys;
    if (is_listed(either))
      keys.push_back(key_of_name(outbound_name));
  }
}

const view_changes& registry_view::changes_since(const resource_view& earlier,
                                                 resource_type type) const {
  static const view_changes everything{true, {}, {}};
  const auto& other = static_cast<const registry_view&>(earlier);
  if (!other.shows(other.snapshot_, scope_))
    return everything;
  const auto [known, is_new] = changes_.try_emplace(other.snapshot_->serial);
  if (is_new) {
    snapshot_->services.compare_with(
        other.snapshot_->services, [&](const auto* was, const auto* is) {
          note_change(was != nullptr ? was->second.get() : nullptr,
                      is != nullptr ? is->second.get() : nullptr,
                      known->second);
        });
    for (auto& one : known->second) {
      auto& keys = one.keys;
      std::ranges::sort(keys);
      keys.erase(std::ranges::unique(keys).begin(), keys.end());
    }
  }
  return known->second[index_of(type)];
}

} // namespace muster::xds
