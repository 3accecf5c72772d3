#pragma once

#include <memory>
#include <vector>

#include "protocols/conflux/door.hpp"

namespace muster::conflux {

/// Members and leader, health and metrics. `shared` is null where routes are
/// only listed.
std::vector<common::product>
cluster_products(const std::shared_ptr<const door>& shared);

awaitable<http::response> show_metrics(common::context& request);

} // namespace muster::conflux
