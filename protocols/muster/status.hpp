#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "actors/api/clients.hpp"
#include "protocols/common/calls/io_pool.hpp"
#include "protocols/common/metrics.hpp"
#include "protocols/common/requests/route.hpp"

/// The cluster at a glance: a few figures of each member, and what it holds.
namespace muster::admin {

/// `balancer` gives the way to the other members, anew each time.
common::product status_product(std::function<api::balancer_actor()> balancer);

/// Serves this node's exposure report, which `report` gives as JSON.
common::product exposure_product(std::function<std::string()> report);

inline constexpr std::string_view status_topic = "status";
/// Tells other members this node's figures. Node and pool outlive it.
api::question_handler
status_teller(const api::node& node, common::io_pool& pool,
              std::shared_ptr<const common::metrics_registry> metrics);

} // namespace muster::admin
