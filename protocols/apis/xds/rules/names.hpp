#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/model/keys.hpp"
#include "protocols/apis/xds/rules/rules.hpp"

/// Service names as xDS clients and traffic rules spell them. Pure, any thread.
namespace muster::xds {

/// The listener and the route table that are generated for Envoy.
inline constexpr std::string_view outbound_name = "muster_outbound";
inline constexpr std::string_view route_suffix = "_route_config";

/// `[namespace/][group@@]service`, without the default namespace and group.
/// Separators within the parts are percent-encoded, so the name is unique.
std::string canonical_name(const service_key& service);
/// The canonical name, followed by `|subset` unless that is empty.
std::string cluster_name(const service_key& service, std::string_view subset);
/// Reads a name in the canonical form. One without a namespace is in `space`.
service_key parse_name(std::string_view name, std::string_view space);

/// `service.group.namespace`. Host names cannot have an underscore, so the
/// default group may be spelled `DEFAULT-GROUP`.
std::string full_host(const service_key& service, bool with_dash = false);
/// The services that a full host may mean, with or without the domain suffix.
/// There are several because a group may contain dots. The likeliest is first.
std::vector<service_key> parse_full_host(std::string_view host,
                                         std::string_view domain_suffix);

/// The hosts that Kubernetes' and Consul's DNS have for a service of the
/// default group. Kubernetes calls the public namespace `default`.
std::vector<std::string> platform_hosts(const service_key& service);
/// The service of such a host. `.cluster.local` is optional.
std::optional<service_key> parse_platform_host(std::string_view host);
/// The services of `space` that `NAME.NAMESPACE` or `NAME.GROUP` may mean.
std::vector<service_key> parse_short_host(std::string_view host,
                                          std::string_view space);
/// Whether Muster's or Kubernetes' `name` means the namespace `space`.
bool names_namespace(std::string_view name, std::string_view space);
/// Removes a final `:PORT`.
std::string_view without_port(std::string_view host) noexcept;

/// A cluster name, or Istio's `outbound|PORT|SUBSET|HOST`, in its parts.
struct cluster_reference {
  std::string_view service;
  std::string_view subset;
};
cluster_reference split_cluster_name(std::string_view name) noexcept;

/// The `name_key` of the protocol, and the keys of all names of a service.
std::uint64_t key_of_name(std::string_view name);
void add_keys_of(const service_key& service, std::string_view domain_suffix,
                 std::vector<std::uint64_t>& to);

/// These accept any letter case.
std::optional<balancing> balancing_named(std::string_view name);
bool is_http2_protocol(std::string_view name);

} // namespace muster::xds
