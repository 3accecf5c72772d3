#pragma once

#include <span>

#include "protocols/frontend/routing/route.hpp"

namespace muster::apollo {

/// Apollo Open API routes for config items, edit locks and change history.
std::span<const common::route> item_routes();
/// Export, import and the search across all items.
std::span<const common::route> transfer_routes();

} // namespace muster::apollo
