#include "protocols/apis/xds/mapping/registry.hpp"

#include <algorithm>
#include <iterator>
#include <span>
#include <utility>

#include "actors/core/accounts/resource_name.hpp"
#include "protocols/apis/xds/mapping/routes.hpp"
#include "protocols/apis/xds/rules/consul_rules.hpp"
#include "protocols/apis/xds/rules/istio_rules.hpp"
#include "protocols/apis/xds/rules/names.hpp"
#include "xds/cluster.pb.h"

namespace muster::xds {

namespace {

constexpr client_kind all_clients[] = {client_kind::envoy, client_kind::grpc};
/// Each subset has its own copy of its endpoints. Together they may have this
/// many for each instance, and in any case the minimum.
constexpr std::size_t copies_per_instance_max = 16;
constexpr std::size_t copies_min = 4'096;

/// The label `cluster` is the instance's cluster, as in the resources for
/// Istio.
bool has_labels(const naming::instance& one, const subset& wanted) {
  return std::ranges::all_of(wanted.labels, [&one](const auto& label) {
    const auto found = one.metadata.find(label.first);
    if (found != one.metadata.end())
      return found->second == label.second;
    return label.first == "cluster" && one.cluster == label.second;
  });
}

std::vector<endpoint> members_of(const subset& wanted,
                                 std::span<const endpoint> all,
                                 const std::set<std::string>& warned) {
  // The reader of the rule has rejected a filter that cannot be parsed.
  const auto condition = parse_subset_filter(wanted.filter).value();
  std::vector<endpoint> out;
  for (const auto& one : all) {
    const auto& instance = *one.source->shown;
    if (!has_labels(instance, wanted) || !condition.matches({instance}))
      continue;
    out.push_back(one);
    if (wanted.is_only_passing && warned.contains(one.source->client_id))
      out.back().is_healthy = false;
  }
  return out;
}

cluster_resources encode_cluster_resources(const service_key& key,
                                           const std::string& subset_name,
                                           const cluster_options& options,
                                           const traffic_policy& policy,
                                           std::vector<endpoint> members) {
  cluster_resources out;
  out.name = cluster_name(key, subset_name);
  out.subset = subset_name;
  out.instances = static_cast<std::uint32_t>(members.size());
  out.healthy_instances = static_cast<std::uint32_t>(
      std::ranges::count_if(members, &endpoint::is_healthy));
  auto by_locality = policy.by_locality && policy.by_locality->is_enabled
                         ? std::make_shared<endpoints_by_locality>(
                             endpoints_by_locality{*policy.by_locality})
                         : nullptr;
  // Envoy comes first, and gRPC shares its endpoints unless the ports differ.
  encoded_ptr endpoints;
  for (const auto client : all_clients) {
    const auto at = std::to_underlying(client);
    if (client == client_kind::grpc
        && std::ranges::any_of(members, &has_grpc_port)) {
      use_grpc_ports(members);
      endpoints = nullptr;
    }
    out.cluster[at] =
        make_encoded(encode_cluster(client, options, policy, members));
    out.uses_dns[at] = resolves_by_dns(client, members);
    out.endpoints[at] = endpoints =
        endpoints ? endpoints : encode_endpoints(members);
    if (by_locality)
      by_locality->members[at] = members;
  }
  out.by_locality = std::move(by_locality);
  return out;
}

/// Returns the policy of the whole service.
traffic_policy add_clusters(const service_input& from,
                            const service_routing& rules, service_resources& to,
                            std::vector<std::string>& problems) {
  std::vector<endpoint> all;
  cluster_options options;
  if (to.view) {
    all = endpoints_of(*to.view, problems);
    options = options_of(*to.view, all, problems);
  }
  auto policy = overlaid(options.policy, rules.policy);
  to.clusters.push_back(
      encode_cluster_resources(from.key, {}, options, policy, all));
  auto copies_left = std::max(copies_min, copies_per_instance_max * all.size());
  for (const auto& [name, wanted] : rules.subsets) {
    auto members = members_of(wanted, all, from.warned);
    if (members.size() > copies_left) {
      problems.push_back("the subset " + name
                         + " is empty, because the instances are in more than "
                           "16 subsets on average");
      members.clear();
    }
    copies_left -= members.size();
    to.clusters.push_back(encode_cluster_resources(
        from.key, name, options, overlaid(policy, wanted.policy),
        std::move(members)));
  }
  return policy;
}

} // namespace

const cluster_resources*
service_resources::find_cluster(std::string_view subset) const {
  const auto found = std::ranges::lower_bound(clusters, subset, std::less<>{},
                                              &cluster_resources::subset);
  return found != clusters.end() && found->subset == subset ? &*found : nullptr;
}

bool is_subset_empty(const naming::service_view& view,
                     const subset& requested) {
  std::vector<std::string> ignored;
  const auto all = endpoints_of(view, ignored);
  return !all.empty() && members_of(requested, all, {}).empty();
}

bool has_same_rule(const service_resources& a, const service_resources& b) {
  return a.routing == b.routing && a.route_policy && b.route_policy
         && *a.route_policy == *b.route_policy;
}

encoded_ptr encode_endpoints(std::span<const endpoint> all) {
  wire::ClusterLoadAssignment out;
  if (std::ranges::none_of(all, &endpoint::is_host_name)) {
    add_endpoints(all, out);
  } else {
    std::vector<endpoint> with_ip;
    std::ranges::remove_copy_if(all, std::back_inserter(with_ip),
                                &endpoint::is_host_name);
    add_endpoints(with_ip, out);
  }
  return make_encoded(out.SerializeAsString());
}

encoded_ptr encode_routes_for(client_kind client, const service_resources& of,
                              const traffic_policy& policy,
                              const label_map& labels, std::string_view space) {
  // As in Istio, a client to which no route applies gets the plain one.
  std::vector<route> routes;
  if (of.routing)
    for (const auto& one : of.routing->routes)
      if (applies_to(one.match, labels, space)) {
        auto& match = routes.emplace_back(one).match;
        match.source_labels.clear();
        match.source_namespace.clear();
      }
  return make_encoded(encode_routes(client, of.key, routes, policy));
}

std::shared_ptr<service_resources>
encode_service(const service_input& from, std::vector<std::string>& problems) {
  static const service_routing no_rules;
  const auto& rules = from.routing ? *from.routing : no_rules;
  const bool exists = from.view && from.view->kind_fixed;
  if (!exists && rules.routes.empty() && !rules.is_target)
    return nullptr;
  auto out = std::make_shared<service_resources>();
  out->key = from.key;
  out->name = canonical_name(from.key);
  out->permission = accounts::resource_name("naming", from.key.view());
  out->view = exists ? from.view : nullptr;
  out->since = from.since;
  out->routing = from.routing;
  // gRPC holds back all calls while it waits for a cluster that a route names.
  const auto policy = exists || rules.is_target
                          ? add_clusters(from, rules, *out, problems)
                          : rules.policy;
  if (!exists && rules.routes.empty())
    return out;
  if (!rules.routes.empty())
    out->route_policy = std::make_shared<const traffic_policy>(policy);
  out->has_routes_by_client = std::ranges::any_of(
      rules.routes, &route_match::depends_on_client, &route::match);
  // A large rule would otherwise make every change of an instance expensive.
  if (from.previous && has_same_rule(*from.previous, *out))
    out->routes = from.previous->routes;
  else
    for (const auto client : all_clients)
      out->routes[std::to_underlying(client)] =
          encode_routes_for(client, *out, policy, {}, {});
  return out;
}

std::string config_source_name(std::string_view space,
                               std::string_view data_id) {
  return "config " + std::string(space) + "/" + std::string(rule_group) + "/"
         + std::string(data_id);
}

} // namespace muster::xds
