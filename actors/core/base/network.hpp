#pragma once

#include <string>
#include <string_view>

namespace muster {

/// Returns a key that identifies one client for rate limits: an IPv4 address,
/// or the first 64 bits of an IPv6 address, because providers assign a whole
/// /64. Any other text is returned as is. For an address, the key is binary and
/// has at most 8 bytes.
std::string network_of(std::string_view address);

} // namespace muster
