#pragma once

#include "protocols/apis/consul/v1/base/json.hpp"

/// The named ports of a service, which Consul has since 1.22.
namespace muster::consul::v1 {

inline constexpr field port_fields[] = {
    {"Name"}, {"Port", as::integer}, {"Default", as::flag}};

/// Reads `Ports` into a service whose port and kind are set. The default port
/// becomes the service's port. Rejects invalid ports with `status`.
void read_named_ports(const json::object& input, unsigned status,
                      pb::HostedServiceRecord& service);

} // namespace muster::consul::v1
