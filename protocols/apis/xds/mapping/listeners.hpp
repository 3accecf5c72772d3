#pragma once

#include <cstdint>
#include <string>
#include <string_view>

/// Encodes xDS Listener resources, without their names. Pure, any thread.
namespace muster::xds {

struct config_source; // wire_values.hpp

/// Every listener has this filter. It does nothing unless a route sets it up.
inline constexpr std::string_view fault_filter_name =
    "envoy.filters.http.fault";
inline constexpr std::string_view fault_filter_type =
    "envoy.extensions.filters.http.fault.v3.HTTPFault";

/// The Listener of a gRPC channel.
std::string encode_api_listener(std::string_view route_table);
/// A Listener on which Envoy accepts HTTP requests for any service.
std::string encode_outbound_listener(std::string address, std::uint16_t port,
                                     const config_source& routes_from);

} // namespace muster::xds
