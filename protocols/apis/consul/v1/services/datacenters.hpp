#pragma once

#include <memory>
#include <string_view>
#include <vector>

#include "protocols/apis/consul/v1/base/endpoint.hpp"

/// Requests for linked datacenters. Reads of the catalog use this cluster's
/// copy of their exported services, and other requests are forwarded.
namespace muster::consul::v1 {

using remote_ptr = std::shared_ptr<const catalog::remote_datacenter>;

/// The nearest is first.
std::vector<remote_ptr> other_datacenters(const call& c);
/// Returns null for this datacenter, and for an unknown one.
remote_ptr find_datacenter(const call& c, std::string_view name);
/// Sets `call::remote` and returns true if the name is another datacenter's.
/// It rejects an unknown one.
bool is_for_other(call& c, std::string_view name);

/// Whether the copy can respond to the request.
bool is_served_by_copy(const endpoint& to, const call& c);
/// Replaces the call's snapshots with the copy. Resolve the token first.
void enter_copy(call& c, remote_ptr of);

/// Whether requests for the path may be forwarded, in either direction.
bool is_forwardable(std::string_view path);
/// Hands the request over, or rejects it if `call::remote` does not take it.
reply forwarded(const call& c, std::string_view path);

} // namespace muster::consul::v1
