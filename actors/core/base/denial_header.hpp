#pragma once

namespace muster {

/// Clients match the text of Nacos' denials, so the details travel separately.
/// If a request with this header lacks its route's permission, the response has
/// it too, with a percent-encoded sentence: the user, action and resource.
inline constexpr const char* denial_header = "X-Muster-Denial";

} // namespace muster
