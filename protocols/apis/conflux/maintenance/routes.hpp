#pragma once

#include <memory>

#include "protocols/apis/conflux/context.hpp"

namespace muster::conflux {

/// The routes for garbage collection of old config versions and for a config's
/// copy in the Nacos API. `shared` is null if the routes are only listed.
common::product
maintenance_product(const std::shared_ptr<const api_context>& shared);

} // namespace muster::conflux
