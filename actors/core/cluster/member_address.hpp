#pragma once

#include <string_view>

#include "actors/core/base/result.hpp"
#include "actors/core/cluster/members.hpp"

namespace muster::cluster {

/// The node at `host:port` (IPv6 in brackets), its other ports as far from its
/// main port as those of `like`. `invalid_argument` if that is no address.
result<member> member_like(std::string_view address, const member& like);

} // namespace muster::cluster
