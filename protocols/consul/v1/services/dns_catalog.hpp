#pragma once

#include <functional>
#include <memory>
#include <string_view>
#include <vector>

#include "protocols/consul/dns/servers.hpp"
#include "protocols/consul/v1/base/call.hpp"

namespace muster::consul::v1 {

/// What DNS finds where this API is on: the same as that, as far as the token
/// of DNS may read it. `refresh` has a call show the node as it is now.
std::shared_ptr<const member_nodes>
make_dns_catalog(std::shared_ptr<const door> at,
                 std::function<void(call&)> refresh);

/// Whether the DNS token may read every instance of `service` that was
/// registered through this API. For a refreshed call, with ACLs on.
bool dns_may_read(call& c, std::string_view service);

} // namespace muster::consul::v1
