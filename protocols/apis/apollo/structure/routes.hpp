#pragma once

#include <span>

#include "protocols/frontend/routing/route.hpp"

namespace muster::apollo {

/// Applications, their clusters and their access keys.
std::span<const common::route> app_routes();
/// Definitions and namespaces.
std::span<const common::route> namespace_routes();
/// Environments, organizations, stored settings and members.
std::span<const common::route> server_routes();

} // namespace muster::apollo
