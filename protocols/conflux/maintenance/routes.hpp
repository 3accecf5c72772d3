#pragma once

#include <memory>

#include "protocols/conflux/context.hpp"

namespace muster::conflux {

/// The routes for garbage collection of old versions and for a config's Nacos
/// view. `shared` is null when the routes are only listed.
common::product keeper_product(const std::shared_ptr<const door>& shared);

} // namespace muster::conflux
