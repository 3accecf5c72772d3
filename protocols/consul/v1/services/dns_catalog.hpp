#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "protocols/consul/dns/servers.hpp"
#include "protocols/consul/v1/base/call.hpp"

namespace muster::consul::v1 {

/// What DNS finds where this API is on: the same as that, as far as the token
/// of DNS may read it. `refresh` has a call show the node as it is now.
std::shared_ptr<const member_nodes>
make_dns_catalog(std::shared_ptr<const door> at,
                 std::function<void(call&)> refresh);

} // namespace muster::consul::v1
