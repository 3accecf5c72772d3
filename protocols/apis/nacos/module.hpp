#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <memory>
#include <string>
#include <string_view>

#include "actors/core/config/capacity.hpp"
#include "actors/support/settings/row_kinds.hpp"
#include "protocols/apis/nacos/codec/request_rules.hpp"
#include "protocols/frontend/module/module_spec.hpp"

/// Settings and registration of the Nacos API, which is always enabled. Its
/// ports are the node's own, as the cluster record identifies a member by them.
namespace muster::nacos {

struct api_settings {
  request_rules rules;
  /// Whether persistent instances are probed, and in which comma-separated
  /// networks; empty = all but link-local ones.
  bool checks_enabled = true;
  std::string check_networks;
  std::uint32_t fuzzy_service_patterns_max = 20, fuzzy_services_max = 500;
  std::uint32_t fuzzy_config_patterns_max = 20, fuzzy_configs_max = 500;
  bool service_discovery = false; ///< serves /nacos/prometheus
  /// The comma-separated domains of the DNS zone.
  std::string dns_suffixes = "svc.muster.local,svc.batata.local";
  std::uint32_t dns_ttl = 5; ///< seconds; Batata's default is 30

  /// The size of a config is limited by the node, for all APIs.
  request_rules rules_with(std::size_t config_bytes_max) const {
    auto out = rules;
    out.content_length_max = config_bytes_max;
    return out;
  }
};

namespace declared {

using namespace keys::kinds;

template <auto Member>
constexpr keys::row capacity_switch(std::string_view names) {
  return lenient(
      flag<&api_settings::rules, &request_rules::capacity, Member>(names));
}

template <auto Member>
constexpr keys::row capacity_limit(std::string_view names) {
  return lenient(number<&api_settings::rules, &request_rules::capacity, Member>(
      names, 0, std::numeric_limits<std::int32_t>::max()));
}

inline constexpr keys::row settings[] = {
    flag<&api_settings::rules, &request_rules::check_parameters>(
        "core.param.check.enabled"),
    number<&api_settings::rules, &request_rules::metadata_length_max>(
        "naming.service.metadata.length", 0, mib),
    flag<&api_settings::checks_enabled>("naming.healthcheck.enabled"),
    list<is_network, &api_settings::check_networks>(
        "naming.healthcheck.networks",
        "comma-separated networks such as 10.0.0.0/8"),
    number<&api_settings::fuzzy_service_patterns_max>(
        "naming.fuzzy.watch.max.pattern.count", 0, many),
    number<&api_settings::fuzzy_services_max>(
        "naming.fuzzy.watch.max.pattern.match.service.count", 0, many),
    number<&api_settings::fuzzy_config_patterns_max>(
        "config.fuzzy.watch.max.pattern.count", 0, many),
    number<&api_settings::fuzzy_configs_max>(
        "config.fuzzy.watch.max.pattern.match.config.count", 0, many),
    number<&api_settings::rules, &request_rules::grays_max>(
        "config.gray.version.max.count", 0, 1000),
    lenient(flag<&api_settings::rules, &request_rules::check_formats>(
        "core.config.plugin.fileformatcheck.enabled")),
    capacity_switch<&capacity_rules::is_managed>(
        "isManageCapacity|config.capacity.manage-enabled"),
    capacity_switch<&capacity_rules::is_checked>(
        "isCapacityLimitCheck|config.capacity.limit-check"),
    capacity_limit<&capacity_rules::cluster_quota>(
        "defaultClusterQuota|config.capacity.default-cluster-quota"),
    capacity_limit<&capacity_rules::group_quota>(
        "defaultGroupQuota|config.capacity.default-group-quota"),
    capacity_limit<&capacity_rules::namespace_quota>(
        "defaultTenantQuota|config.capacity.default-tenant-quota"),
    capacity_limit<&capacity_rules::bytes_max>(
        "defaultMaxSize|config.capacity.default-max-size"),
    capacity_limit<&capacity_rules::parts_max>(
        "defaultMaxAggrCount|config.capacity.default-max-aggr-count"),
    capacity_limit<&capacity_rules::part_bytes_max>(
        "defaultMaxAggrSize|config.capacity.default-max-aggr-size"),
    lenient(
        flag<&api_settings::service_discovery>("prometheus.metrics.enabled")),
    list<is_domain, &api_settings::dns_suffixes>(
        "dns.suffix", "comma-separated domain names"),
    number<&api_settings::dns_ttl>("dns.ttl", 0, second_max),
};

inline constexpr std::string_view logged_params[] = {
    "app",      "appName",     "clientIP",  "clusterName", "clusters",
    "dataId",   "enabled",     "ephemeral", "group",       "groupName",
    "healthy",  "healthyOnly", "ip",        "namespaceId", "pageNo",
    "pageSize", "port",        "role",      "search",      "serviceName",
    "show",     "tag",         "tenant",    "type",        "udpPort",
    "username", "weight"};

inline bool is_enabled(const keys::setting_groups& /*all*/) {
  return true;
}

inline frontend::indirect_exposure
describe_indirect(const frontend::settings_context& node) {
  return {.shows_dns_metadata = !node.clients_need_login};
}

} // namespace declared

inline constexpr frontend::module_spec module_spec{
    .name = "nacos",
    .title = "Nacos",
    .port = nullptr,
    .settings = declared::settings,
    .is_enabled = &declared::is_enabled,
    .describe_indirect = &declared::describe_indirect,
    .logged_params = declared::logged_params};

std::unique_ptr<frontend::api_module> make_module();

} // namespace muster::nacos
