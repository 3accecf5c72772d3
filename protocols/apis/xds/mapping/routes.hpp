#pragma once

#include <set>
#include <span>
#include <string>
#include <string_view>

#include "protocols/apis/xds/mapping/clusters.hpp"
#include "protocols/apis/xds/rules/rules.hpp"

/// Encodes xDS RouteConfigurations, without their names. Pure, any thread.
namespace muster::xds {

/// Whether a client with these labels and this namespace gets the route.
bool applies_to(const route_match& match, const label_map& labels,
                std::string_view space);
/// Whether a header, a path or a query parameter with this value matches.
bool matches(const text_match& filter, std::string_view value);

/// The routes of a VirtualHost for requests to `service`. Without `routes`, all
/// go to its own cluster, which has the policy `own`.
std::string encode_routes(client_kind client, const service_key& service,
                          std::span<const route> routes,
                          const traffic_policy& own);

/// The clusters that a result of `encode_routes` names.
std::set<std::string> clusters_of_routes(const std::string& encoded_routes);
/// For gRPC's routes, whose last one matches every call.
void append_unreachable_route(std::string& encoded_routes,
                              const std::string& cluster);

/// Appends a virtual host to a RouteConfiguration.
void append_virtual_host(std::string& table, std::string_view name,
                         std::span<const std::string> domains,
                         std::string_view encoded_routes);
/// The start of a RouteConfiguration that selects by the Host header.
std::string start_route_table();

} // namespace muster::xds
