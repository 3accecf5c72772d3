#pragma once

#include <memory>
#include <string>

#include "protocols/apis/nacos/http/parts.hpp"

namespace muster::nacos {

/// The naming admin routes: catalog, clusters, health and switches, and the v3
/// routes for services and instances.
common::product naming_admin_product(std::shared_ptr<const http_parts> deps,
                                     std::string context_path);

} // namespace muster::nacos
