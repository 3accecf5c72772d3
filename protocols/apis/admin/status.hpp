#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "actors/api/clients.hpp"
#include "protocols/base/async/io_pool.hpp"
#include "protocols/base/metrics/metrics.hpp"
#include "protocols/frontend/routing/route.hpp"

/// The cluster status endpoint: per-member metrics and counts of stored data.
namespace muster::admin {

common::product status_product();

/// Serves `report`: JSON on what each port allows without credentials.
common::product exposure_product(std::function<std::string()> report);

inline constexpr std::string_view status_topic = "status";
/// Reports this node's metrics to other members. `node` and `pool` must outlive
/// the handler.
api::question_handler
status_query_handler(const api::node& node, common::io_pool& pool,
                     std::shared_ptr<const common::metrics_registry> metrics);

} // namespace muster::admin
