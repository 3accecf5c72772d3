#pragma once

#include <memory>

#include "protocols/apis/consul/dns/catalog.hpp"
#include "protocols/transport/dns/services.hpp"

namespace muster::consul {

/// The DNS catalog of the default namespace's services that non-Consul clients
/// registered. Each instance's address acts as a node, such as `10-0-0-7`. It
/// is for a node without the Consul API, which keeps no merged catalog.
std::shared_ptr<const catalog>
make_registered_services(std::shared_ptr<dns::services> known);

} // namespace muster::consul
