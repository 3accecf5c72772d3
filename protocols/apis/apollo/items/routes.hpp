#pragma once

#include <span>

#include "protocols/frontend/routing/route.hpp"

namespace muster::apollo {

/// Items, the lock and commits.
std::span<const common::route> item_routes();
/// Export, import and the search across all items.
std::span<const common::route> transfer_routes();

} // namespace muster::apollo
