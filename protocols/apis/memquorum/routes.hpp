#pragma once

#include <memory>

#include "protocols/frontend/routing/route.hpp"

namespace muster::memquorum {

struct api_context;

/// The REST and Spring actuator routes of MemQuorum, a key-value and stream
/// API. `shared` is null when the routes are only listed.
common::product http_product(std::shared_ptr<const api_context> shared);

} // namespace muster::memquorum
