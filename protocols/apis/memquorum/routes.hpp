#pragma once

#include <memory>

#include "protocols/frontend/routing/route.hpp"

namespace muster::memquorum {

struct api_context;

/// MemQuorum's REST API and Spring's actuator. `shared` is null when the routes
/// are only listed.
common::product http_product(std::shared_ptr<const api_context> shared);

} // namespace muster::memquorum
