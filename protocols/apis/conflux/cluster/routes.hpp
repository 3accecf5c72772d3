#pragma once

#include <memory>
#include <vector>

#include "protocols/apis/conflux/context.hpp"

namespace muster::conflux {

/// The member, leader, health and metrics routes of the Conflux config release
/// API. `shared` is null if the routes are only listed.
std::vector<common::product>
cluster_products(const std::shared_ptr<const api_context>& shared);

awaitable<http::response> show_metrics(common::context& request);

} // namespace muster::conflux
