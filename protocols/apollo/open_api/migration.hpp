#pragma once

#include <span>

#include "protocols/common/requests/route.hpp"

namespace muster::apollo {

/// For `musterctl migrate`: bodies and answers are the messages of
/// apollo_migration.proto.
std::span<const common::route> migration_routes();

} // namespace muster::apollo
