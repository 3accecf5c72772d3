#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "protocols/apis/xds/mapping/endpoints.hpp"
#include "protocols/apis/xds/rules/rules.hpp"

/// Encodes a service's settings as an xDS Cluster. Pure, any thread.
namespace muster::xds {

/// gRPC rejects some of what Envoy needs, and the other way round.
enum class client_kind : std::uint8_t { envoy, grpc };
inline constexpr std::size_t client_kind_count = 2;

/// What a service's metadata says about its clusters.
struct cluster_options {
  traffic_policy policy;

  // These are for Envoy only.
  /// Only some instances speak HTTP/2.
  bool has_mixed_protocols = false;
  enum class check : std::uint8_t { none, http, grpc, tcp };
  check health_check = check::none;
  std::string check_path = "/health";
  std::string check_host = "localhost";
  std::vector<std::vector<std::string>> subset_keys;
};

/// An invalid value is ignored, and described in `problems`.
cluster_options options_of(const naming::service_view& service,
                           std::span<const endpoint> endpoints,
                           std::vector<std::string>& problems);

/// Whether the client has to resolve host names. The cluster then contains its
/// endpoints.
bool resolves_by_dns(client_kind client, std::span<const endpoint> endpoints);

/// A Cluster without its name. `policy` replaces the one in `options`.
std::string encode_cluster(client_kind client, const cluster_options& options,
                           const traffic_policy& policy,
                           std::span<const endpoint> endpoints);

} // namespace muster::xds
