#pragma once

#include <string_view>
#include <vector>

#include "protocols/consul/v1/base/call.hpp"

/// Which nodes and instances a request is about, and in which order. Pointers
/// live as long as the call's books.
namespace muster::consul::v1 {

using instances = std::vector<const catalog::instance*>;

/// Without regard to letter case.
bool has_tag(const pb::HostedServiceRecord& one, std::string_view tag);
/// Whether it has all of `?node-meta=`. Of a `?peer=` there is none.
bool is_wanted(const call& c, const pb::HostRecord& one);

/// All that the token may see of a service, or of what stands for it in a mesh.
instances instances_of(call& c, std::string_view service, bool in_mesh);
/// The service, if that gives the same as for anybody else who may see all of
/// it: then what is made of it can be kept with it.
std::shared_ptr<const catalog::service> shown_whole(const call& c,
                                                    std::string_view service);
/// Of the service that the path names, by `tag`, `node-meta` and `near`.
instances select_instances(call& c, bool in_mesh);
/// That the token may see, by `node-meta` and `near`.
std::vector<const catalog::host*> select_hosts(call& c);

/// The node that the path names, or null. Callers always find the node of their
/// own agent, even if it is not stored because nothing is registered on it.
std::shared_ptr<const catalog::host> select_host(const call& c);

/// Those on that node first, even if it has no coordinates, then the nearest.
/// `_agent` and `_ip` are the caller's.
void sort_near(const call& c, std::string_view node, instances& all);

/// The index of a query for the service that the path names.
reply of_service(const call& c, reply said, bool in_mesh = false);
/// The index of a query for these groups of the merged book.
reply of_groups(const call& c, reply said,
                std::initializer_list<std::string_view> all);

} // namespace muster::consul::v1
