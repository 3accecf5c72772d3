#pragma once

#include <memory>

#include "protocols/common/requests/route.hpp"

namespace muster::memquorum {

struct door;

/// MemQuorum's REST API and Spring's actuator. Without a door it can be listed
/// only.
common::product http_product(std::shared_ptr<const door> shared);

} // namespace muster::memquorum
