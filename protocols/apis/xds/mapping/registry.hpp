#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/base/shared_map.hpp"
#include "actors/core/naming/view.hpp"
#include "protocols/apis/xds/mapping/clusters.hpp"
#include "protocols/apis/xds/protocol/resources.hpp"
#include "protocols/apis/xds/rules/rule_set.hpp"

/// All services as encoded xDS resources. Immutable and shared by all threads.
namespace muster::xds {

/// The settings that shape resources.
struct mapping_settings {
  std::string domain_suffix = "nacos";
  bool has_outbound_listener = true;
  bool has_outbound_routes = true;
  /// Whether `istio.hostname` may name a service of another namespace.
  bool allows_foreign_hostnames = false;
};

/// The endpoints of a cluster whose priorities or weights depend on the client.
struct endpoints_by_locality {
  locality_policy policy;
  std::array<std::vector<endpoint>, client_kind_count> members = {};
};

/// A whole service, or a subset.
struct cluster_resources {
  std::string name;
  std::string subset;
  // These are indexed by `client_kind`.
  std::array<encoded_ptr, client_kind_count> cluster, endpoints;
  std::array<bool, client_kind_count> uses_dns{};

  std::shared_ptr<const endpoints_by_locality> by_locality; ///< usually null
  std::uint32_t instances = 0, healthy_instances = 0;
};

struct service_resources {
  service_key key;
  std::string name;       ///< canonical
  std::string permission; ///< the resource that a caller must be able to read
  /// Null for a name that only routes have: as their host or their destination.
  naming::service_view_ptr view;
  /// The older of two services, which has the lower number, keeps a name.
  std::uint64_t since = 0;
  /// Another service has the name that its ServiceEntry would get.
  bool yields_service_entry = false;
  std::vector<cluster_resources> clusters; ///< sorted by subset

  routing_ptr routing; ///< may be null
  /// For a client without labels. Null if it is only a destination.
  std::array<encoded_ptr, client_kind_count> routes;
  /// The policy with which a rule's routes were encoded; null without any.
  std::shared_ptr<const traffic_policy> route_policy;
  bool has_routes_by_client = false; ///< other clients get other routes

  bool has_hosts() const noexcept { return routes.front() != nullptr; }
  const cluster_resources* find_cluster(std::string_view subset) const;
};
using service_ptr = std::shared_ptr<const service_resources>;

/// What `encode_service` reads.
struct service_input {
  const service_key& key;
  naming::service_view_ptr view; ///< may be null
  routing_ptr routing;           ///< may be null
  std::uint64_t since = 0;
  service_ptr previous = {}; ///< may be null
  /// The client IDs of the instances whose checks warn.
  std::set<std::string> warned = {};
};

/// Returns null if the service does not exist and no route names it. Describes
/// in `problems` what it had to ignore. Pure, any thread.
std::shared_ptr<service_resources>
encode_service(const service_input& from, std::vector<std::string>& problems);

/// Whether the service has instances, but none in that subset.
bool is_subset_empty(const naming::service_view& view, const subset& requested);

/// Whether both have the routes of one rule, encoded with the same policy.
bool has_same_rule(const service_resources& a, const service_resources& b);
/// The routes that a client with these labels and this namespace gets.
encoded_ptr encode_routes_for(client_kind client, const service_resources& of,
                              const traffic_policy& policy,
                              const label_map& labels, std::string_view space);
/// A ClusterLoadAssignment without its name.
encoded_ptr encode_endpoints(std::span<const endpoint> all);

/// The name of a rule config in problems and in a `rule_set`.
std::string config_source_name(std::string_view space,
                               std::string_view data_id);

/// Successive snapshots share the services that have not changed.
struct registry_snapshot {
  std::uint64_t serial = 0;
  std::shared_ptr<const mapping_settings> settings;
  shared_map<service_ptr> services; ///< by canonical name

  shared_map<std::vector<std::string>> service_problems; ///< likewise
  shared_map<std::vector<std::string>> service_notes;    ///< likewise
  shared_map<std::vector<std::string>> namesakes;        ///< likewise
  shared_map<std::shared_ptr<const rule_set>> rules;     ///< by namespace
  std::size_t rule_problem_count = 0;
  std::size_t record_count = 0; ///< see records.hpp
};
using snapshot_ptr = std::shared_ptr<const registry_snapshot>;

} // namespace muster::xds
