#pragma once

#include <memory>
#include <string>

#include "protocols/nacos/http/parts.hpp"

namespace muster::nacos {

/// The administration of naming: catalog, clusters, health and switches, and
/// services and instances in the forms of v3.
common::product naming_admin_product(std::shared_ptr<const http_parts> parts,
                                     std::string context_path);

} // namespace muster::nacos
