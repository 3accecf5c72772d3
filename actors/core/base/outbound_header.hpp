#pragma once

#include <string_view>

namespace muster {

/// Marks every HTTP request that a node sends to a target chosen by an API
/// caller: health checks, webhooks and JWKS downloads. Such a request comes
/// from loopback or a member's address, so it could reach routes and ports that
/// the caller cannot. Muster's listeners therefore refuse marked requests,
/// except for health endpoints. Senders put it before any caller's headers.
inline constexpr std::string_view outbound_header = "X-Muster-Outbound";

} // namespace muster
