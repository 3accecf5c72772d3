#pragma once

#include <string>
#include <string_view>

#include "actors/core/naming/view.hpp"

namespace muster::xds {

/// A service as the resource that Istio reads from a config source. Empty if
/// Istio would reject it: its name is not a host name, or it has no healthy
/// instance with an IP address, and so no port. Pure, any thread.
std::string encode_service_entry(const naming::service_view& service,
                                 std::string_view domain_suffix);

} // namespace muster::xds
