#pragma once

#include <functional>
#include <string_view>
#include <vector>

#include "protocols/apis/consul/v1/base/call.hpp"

/// Selects and orders the nodes and instances for a request. The pointers live
/// as long as the call's snapshots and `call::selected`.
namespace muster::consul::v1 {

using instances = std::vector<const catalog::instance*>;

/// The comparison is case-insensitive.
bool has_tag(const pb::HostedServiceRecord& record, std::string_view tag);
/// Whether the node matches all of `?node-meta=`. No node matches a `?peer=`.
bool is_wanted(const call& c, const pb::HostRecord& record);

/// Returns the visible instances of a service, or of its mesh endpoints.
instances instances_of(call& c, std::string_view service, bool in_mesh);
/// The same for a service that the caller holds. `name` is how it was spelled.
instances instances_in(call& c, const catalog::service& of,
                       std::string_view name);
/// Returns the service if this caller gets the same result as any caller who
/// can see all of it. The rendered response can then be cached with the
/// service.
std::shared_ptr<const catalog::service>
service_if_fully_visible(const call& c, std::string_view service);
/// Selects instances of the path's service by `tag`, `node-meta` and `near`.
instances select_instances(call& c, bool in_mesh);
/// Visits the nodes that the token can see, selected by `node-meta` and ordered
/// by `near`. They are bare (see `merged_snapshot`), and valid only during the
/// visit.
void visit_selected_hosts(
    call& c, const std::function<void(const catalog::host&)>& visit,
    catalog::instance_filter wanted = catalog::instance_filter::all);

/// The bare node that the path names, or null. Callers always find their own
/// agent's node, even if it is not stored because it has no registrations.
std::shared_ptr<const catalog::host> select_host(const call& c);

/// Sorts the instances on that node first, even if it has no coordinates, and
/// the rest by distance. `_agent` and `_ip` mean the caller's node.
void sort_near(const call& c, std::string_view node, instances& all);

/// Sets the reply's index to that of the service that the path names.
reply of_service(const call& c, reply response, bool in_mesh = false);
/// Sets the reply's index to that of these groups in the merged snapshot.
reply of_groups(const call& c, reply response,
                std::initializer_list<std::string_view> all);

} // namespace muster::consul::v1
