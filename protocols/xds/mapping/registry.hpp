#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/base/shared_map.hpp"
#include "actors/core/naming/view.hpp"
#include "protocols/xds/mapping/clusters.hpp"
#include "protocols/xds/protocol/resources.hpp"
#include "protocols/xds/rules/rules.hpp"

/// All services as encoded resources. Immutable and shared by all threads.
namespace muster::xds {

/// A whole service, or a subset.
struct cluster_resources {
  std::string name;
  std::string subset;
  encoded_ptr endpoints;
  // These two are indexed by `client_kind`.
  std::array<encoded_ptr, client_kind_count> cluster;
  std::array<bool, client_kind_count> uses_dns{};
};

struct service_resources {
  service_key key;
  std::string name;       ///< canonical
  std::string permission; ///< the resource that a caller must be able to read
  /// Null, and no clusters, for a name that only has routes to other services.
  naming::service_view_ptr view;
  std::vector<cluster_resources> clusters; ///< sorted by subset
  std::array<encoded_ptr, client_kind_count> routes;

  const cluster_resources* find_cluster(std::string_view subset) const;
};
using service_ptr = std::shared_ptr<const service_resources>;

/// What `encode_service` reads.
struct service_input {
  const service_key& key;
  naming::service_view_ptr view;  ///< may be null
  const service_routing* routing; ///< may be null
  /// The client IDs of the instances whose checks warn.
  std::set<std::string> warned = {};
};

/// Returns null if the service has neither instances, a definition nor routes.
/// Describes in `problems` what it had to ignore. Pure, any thread.
service_ptr encode_service(const service_input& from,
                           std::vector<std::string>& problems);

/// The settings that shape resources.
struct mapping_settings {
  std::string domain_suffix = "nacos";
  bool has_outbound_listener = true;
  bool has_outbound_routes = true;
};

/// Successive snapshots share the services that have not changed.
struct registry_snapshot {
  std::uint64_t serial = 0;
  std::shared_ptr<const mapping_settings> settings;
  shared_map<service_ptr> services; ///< by canonical name

  shared_map<std::vector<std::string>> service_problems; ///< likewise
  std::shared_ptr<const std::vector<problem>> rule_problems =
      std::make_shared<const std::vector<problem>>();
};
using snapshot_ptr = std::shared_ptr<const registry_snapshot>;

} // namespace muster::xds
