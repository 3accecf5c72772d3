#pragma once

#include <string>
#include <vector>

#include "protocols/apis/xds/mapping/registry.hpp"

/// Encodes services as Istio ServiceEntry resources. Pure, any thread.
namespace muster::xds {

/// The full host with hyphens for underscores. Two services can have the same.
std::string service_entry_name(const service_key& service);

/// Empty if Istio would reject the service: its name is not a host name, or it
/// has no healthy instance. Describes in `problems` what it had to ignore.
std::string encode_service_entry(const naming::service_view& service,
                                 const mapping_settings& settings,
                                 std::vector<std::string>& problems);

} // namespace muster::xds
