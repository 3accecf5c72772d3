#pragma once

#include <span>

#include "protocols/frontend/routing/route.hpp"

namespace muster::apollo {

/// Apollo Open API routes for applications, their clusters and access keys.
std::span<const common::route> app_routes();
/// Namespaces and their application-wide definitions.
std::span<const common::route> namespace_routes();
/// Environments, organizations, stored settings and members.
std::span<const common::route> server_routes();

} // namespace muster::apollo
