#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/catalog/table_snapshot.hpp"
#include "actors/core/naming/service_core.hpp"

/// Maps instances between Nacos and the Consul catalog. Pure and thread-safe.
namespace muster::catalog {

/// Returns the metadata that Nacos clients see, which includes the tags.
naming::metadata_map metadata_of(const pb::HostedServiceRecord& service);
/// Returns the address that clients connect to: an IP address if one is known.
std::string_view ip_of(const instance& instance);

/// Whether a service of the default namespace lists this catalog instance.
bool is_for_services(const pb::HostedServiceRecord& service);
/// Whether the catalog lists this service instance.
bool is_for_catalog(const naming::hosted_instance& instance);

/// Calls `visit(was, is)` for each instance that differs between two snapshots
/// of a service. Null means that the service or the instance does not exist.
void visit_changed(
    const service* before, const service* after,
    const std::function<void(const instance*, const instance*)>& visit);

/// Returns the changes to service `of` when the catalog service of that name
/// changes from `before` to `after`. `wall` and `now` are the same instant.
naming::catalog_changes changes_for(const service_key& of,
                                    const service* before, const service* after,
                                    wall_time wall, steady_time now);

/// With this metadata, a healthy instance's check has the status `warning`.
inline constexpr std::string_view status_key = "consul.status";
inline constexpr std::string_view warning_status = "warning";
bool has_warning(const naming::instance& instance);

inline constexpr std::string_view derived_id_prefix = "nacos-";
/// Returns the catalog ID of an instance. `name` is its service's catalog name.
std::string id_in_catalog(std::string_view name,
                          const naming::instance& instance);
std::uint32_t weight_in_catalog(const naming::instance& instance);
pb::HostedServiceRecord service_record(std::string_view host,
                                       std::string_view name,
                                       const naming::instance& instance,
                                       const std::vector<std::string>& tags);
pb::CheckRecord check_record(const pb::HostedServiceRecord& of, bool healthy);

/// These build the host for a client's machine and its always passing check.
/// Without a name, it is named after its address.
pb::HostRecord implicit_host(std::string_view address,
                             std::string_view name = {});
pb::CheckRecord alive_check(std::string_view host);

} // namespace muster::catalog
