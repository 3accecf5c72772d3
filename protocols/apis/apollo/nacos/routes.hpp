#pragma once

#include <span>

#include "protocols/frontend/routing/route.hpp"

namespace muster::apollo {

/// Muster's Open API extensions for linking Nacos configs as public namespaces.
std::span<const common::route> link_routes();

} // namespace muster::apollo
