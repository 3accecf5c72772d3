#pragma once

#include <memory>

#include "protocols/conflux/door.hpp"

namespace muster::conflux {

/// The collection of old versions, and what Nacos shows of a config. `shared`
/// is null where routes are only listed.
common::product keeper_product(const std::shared_ptr<const door>& shared);

} // namespace muster::conflux
