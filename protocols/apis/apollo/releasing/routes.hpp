#pragma once

#include <span>

#include "protocols/frontend/routing/route.hpp"

namespace muster::apollo {

/// The Open API's releases, gray branches and release history.
std::span<const common::route> release_routes();

} // namespace muster::apollo
