#pragma once

#include <span>

#include "protocols/frontend/routing/route.hpp"

/// The HTTP routes through which Apollo clients fetch and watch configs.
namespace muster::apollo {

/// The routes that locate and describe the config service.
std::span<const common::route> meta_routes();
/// `/health`, for a port on which no other product serves it.
std::span<const common::route> health_routes();
/// `/configs` and `/configfiles`.
std::span<const common::route> config_routes();
std::span<const common::route> notification_routes();
/// The Open API's instance routes.
std::span<const common::route> instance_routes();

} // namespace muster::apollo
