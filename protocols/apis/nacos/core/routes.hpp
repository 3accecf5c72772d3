#pragma once

#include <memory>
#include <string>
#include <vector>

#include "protocols/apis/nacos/http/parts.hpp"

namespace muster::nacos {

/// Adds the routes for v3 namespaces, cluster operations, plugins and locks.
/// They come after `http_product`.
void add_core(std::vector<common::product>& to,
              std::shared_ptr<const http_parts> deps,
              const std::string& context_path);

} // namespace muster::nacos
