#pragma once

#include <memory>
#include <vector>

#include "protocols/apis/conflux/context.hpp"

namespace muster::conflux {

/// The routes for fetch, configs, versions, releases and proposals. `shared` is
/// null when the routes are only listed.
std::vector<common::product>
config_products(const std::shared_ptr<const api_context>& shared);

} // namespace muster::conflux
