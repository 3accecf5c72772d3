#pragma once

#include <functional>
#include <memory>
#include <string_view>

#include "protocols/apis/consul/dns/servers.hpp"
#include "protocols/apis/consul/v1/base/call.hpp"

namespace muster::consul::v1 {

/// Creates the DNS catalog for when this API is enabled. It has the same data
/// as the API, limited to what the DNS token is allowed to read. `refresh`
/// updates a call to the node's current state.
std::shared_ptr<const member_nodes>
make_dns_catalog(std::shared_ptr<const api_context> at,
                 std::function<void(call&)> refresh);

/// Whether the DNS token can read every instance of `service` that was
/// registered through this API. The call must be refreshed and ACLs enabled.
bool dns_may_read(call& c, std::string_view service);

} // namespace muster::consul::v1
