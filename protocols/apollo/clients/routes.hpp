#pragma once

#include <span>

#include "protocols/common/requests/route.hpp"

namespace muster::apollo {

/// Where the config service is, and what it is.
std::span<const common::route> meta_routes();
/// `/health`, for a port on which no other product has it.
std::span<const common::route> health_routes();
/// `/configs` and `/configfiles`.
std::span<const common::route> config_routes();
std::span<const common::route> notification_routes();
/// Of the Open API.
std::span<const common::route> instance_routes();

} // namespace muster::apollo
