#pragma once

#include <memory>

#include "protocols/frontend/module/api_module.hpp"

namespace muster::bridge {

class supervisor;

struct api_context : common::product_dependencies {
  std::shared_ptr<supervisor> bridges;
  frontend::backup_check admit;
};

/// The routes under `/muster/v1/bridges`.
common::product routes_product(std::shared_ptr<const api_context> shared);

} // namespace muster::bridge
