#pragma once

#include "protocols/frontend/routing/route.hpp"

namespace muster::admin {

/// The routes that assign and remove the administrators' role. Nacos' own
/// routes refuse that.
common::product administrators_product();

} // namespace muster::admin
