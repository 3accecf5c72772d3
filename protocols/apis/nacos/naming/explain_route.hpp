#pragma once

#include <memory>

#include "protocols/apis/nacos/http/parts.hpp"
#include "protocols/frontend/module/api_module.hpp"

/// GET /muster/v1/explain/instance: why consumers get an instance, or do not.
namespace muster::nacos {

class instance_checks;

struct explain_dependencies final : common::product_dependencies {
  std::shared_ptr<const http_parts> nacos;
  std::shared_ptr<instance_checks> checks;
  frontend::backup_check all_data;
};

common::product
explain_product(std::shared_ptr<const explain_dependencies> dependencies);

} // namespace muster::nacos
