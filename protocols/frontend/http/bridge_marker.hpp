#pragma once

#include <string>
#include <string_view>

#include "actors/core/cluster/members.hpp"

namespace muster::http {

inline constexpr std::string_view bridge_marker_start = "bridge ";
/// Why the sender's own cluster refuses a request with the marker.
inline constexpr std::string_view own_cluster_refusal =
    "the bridge's URL leads to its own Muster cluster";

/// The value of `outbound_header` in a bridge's requests. Only the sender's own
/// cluster refuses it, as when the old system's DNS name has moved to Muster.
inline std::string bridge_marker(const cluster::member& sender) {
  return std::string(bridge_marker_start) + std::to_string(sender.id.value)
         + '-' + std::to_string(sender.boot);
}

} // namespace muster::http
