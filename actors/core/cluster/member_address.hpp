#pragma once

#include <string_view>

#include "actors/core/base/result.hpp"
#include "actors/core/cluster/members.hpp"

namespace muster::cluster {

/// Returns the member at `host:port` (IPv6 in brackets), with the same port
/// offsets as `like`. Fails with `invalid_argument` for an invalid address.
result<member> member_like(std::string_view address, const member& like);

} // namespace muster::cluster
