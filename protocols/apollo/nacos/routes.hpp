#pragma once

#include <span>

#include "protocols/common/requests/route.hpp"

namespace muster::apollo {

/// Muster's own operations of the Open API: configs of Nacos that are linked as
/// public namespaces.
std::span<const common::route> link_routes();

} // namespace muster::apollo
