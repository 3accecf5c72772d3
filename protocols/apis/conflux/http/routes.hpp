#pragma once

#include <memory>
#include <vector>

#include "protocols/apis/conflux/context.hpp"

namespace muster::conflux {

/// The fetch, config, version, release and proposal routes of the Conflux
/// config release API. `shared` is null if the routes are only listed.
std::vector<common::product>
config_products(const std::shared_ptr<const api_context>& shared);

} // namespace muster::conflux
