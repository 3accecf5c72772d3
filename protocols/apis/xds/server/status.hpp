#pragma once

#include <memory>
#include <string_view>

#include <prometheus/collectable.h>

#include "protocols/apis/xds/server/hub.hpp"

/// The status route and metrics of xDS.
namespace muster::xds {

/// `GET /muster/v1/xds/status`, which covers the whole cluster, and the routes
/// of rule_routes.hpp.
common::product status_product(std::shared_ptr<const api_context> shared);

/// Reports this node's clients to the member that serves that route.
inline constexpr std::string_view status_topic = "xds";
api::question_handler status_handler(api::node& node, common::io_pool& pool,
                                     std::shared_ptr<const hub> streams);

std::shared_ptr<prometheus::Collectable>
make_metrics(std::shared_ptr<const hub> streams);

} // namespace muster::xds
