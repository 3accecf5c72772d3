#pragma once

#include <memory>

#include "protocols/consul/dns/catalog.hpp"
#include "protocols/dns/services.hpp"

namespace muster::consul {

/// Services of the default namespace that were registered by other clients than
/// Consul's. Each instance's address is a node: `10-0-0-7`. For a node without
/// Consul's API, which keeps no merged catalog.
std::shared_ptr<const catalog>
make_registered_services(std::shared_ptr<dns::services> known);

} // namespace muster::consul
