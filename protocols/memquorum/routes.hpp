#pragma once

#include <memory>

#include "protocols/common/requests/route.hpp"

namespace muster::memquorum {

struct door;

/// MemQuorum's REST API and Spring's actuator. `shared` is null when the routes
/// are only listed.
common::product http_product(std::shared_ptr<const door> shared);

} // namespace muster::memquorum
