#pragma once

#include <span>

#include "protocols/frontend/routing/route.hpp"

namespace muster::apollo {

/// Apollo Open API routes for releases, gray (canary) branches and history.
std::span<const common::route> release_routes();

} // namespace muster::apollo
