#pragma once

#include <memory>
#include <vector>

#include "protocols/conflux/door.hpp"

namespace muster::conflux {

/// Fetch, configs, versions, releases and proposals. `shared` is null where
/// routes are only listed.
std::vector<common::product>
config_products(const std::shared_ptr<const door>& shared);

} // namespace muster::conflux
