#include "protocols/xds/mapping/registry.hpp"

#include <algorithm>
#include <iterator>
#include <span>
#include <utility>

#include "actors/core/accounts/resource_name.hpp"
#include "protocols/xds/mapping/routes.hpp"
#include "protocols/xds/rules/consul_rules.hpp"
#include "protocols/xds/rules/names.hpp"
#include "xds/cluster.pb.h"

namespace muster::xds {

namespace {

constexpr client_kind all_clients[] = {client_kind::envoy, client_kind::grpc};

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
  for (const auto client : all_clients) {
    const auto at = std::to_underlying(client);
    out.cluster[at] =
        make_encoded(encode_cluster(client, options, policy, members));
    out.uses_dns[at] = resolves_by_dns(client, members);
  }
  std::erase_if(members, [](const endpoint& one) { return one.is_host_name; });
  wire::ClusterLoadAssignment assignment;
  add_endpoints(members, assignment);
  out.endpoints = make_encoded(assignment.SerializeAsString());
  return out;
}

} // namespace

const cluster_resources*
service_resources::find_cluster(std::string_view subset) const {
  const auto found = std::ranges::lower_bound(clusters, subset, std::less<>{},
                                              &cluster_resources::subset);
  return found != clusters.end() && found->subset == subset ? &*found : nullptr;
}

service_ptr encode_service(const service_input& from,
                           std::vector<std::string>& problems) {
  static const service_routing no_rules;
  const auto& rules = from.routing != nullptr ? *from.routing : no_rules;
  const bool exists = from.view && from.view->kind_fixed;
  if (!exists && rules.routes.empty())
    return nullptr;
  auto out = std::make_shared<service_resources>();
  out->key = from.key;
  out->name = canonical_name(from.key);
  out->permission = accounts::resource_name("naming", from.key.view());
  auto policy = rules.policy;
  if (exists) {
    out->view = from.view;
    const auto all = endpoints_of(*from.view, problems);
    const auto options = options_of(*from.view, all, problems);
    policy = overlaid(options.policy, policy);
    out->clusters.push_back(
        encode_cluster_resources(from.key, {}, options, policy, all));
    for (const auto& [name, wanted] : rules.subsets)
      out->clusters.push_back(encode_cluster_resources(
          from.key, name, options, overlaid(policy, wanted.policy),
          members_of(wanted, all, from.warned)));
  }
  for (const auto client : all_clients)
    out->routes[std::to_underlying(client)] =
        make_encoded(encode_routes(client, from.key, rules.routes, policy));
  return out;
}

} // namespace muster::xds
