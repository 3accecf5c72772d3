#pragma once

#include <span>

#include "protocols/frontend/routing/route.hpp"

namespace muster::apollo {

/// Apollo data migration routes for `musterctl migrate`. Requests and responses
/// are the messages of apollo_migration.proto.
std::span<const common::route> migration_routes();

} // namespace muster::apollo
