#pragma once

#include <string_view>

#include "actors/core/base/ip_ranges.hpp"

namespace muster::probing {

using networks = ip_ranges;

/// Whether a check may connect to `ip`. If `allowed` is empty, all addresses
/// are allowed except link-local, unspecified, multicast and broadcast ones.
bool may_be_checked(const networks& allowed, std::string_view ip);

/// Whether `host` is a numeric address rather than a name.
bool is_address(std::string_view host);

/// Whether `host` is `localhost`, a subdomain of it, or a loopback address.
bool is_loopback(std::string_view host);

} // namespace muster::probing
