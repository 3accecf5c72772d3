#pragma once

#include <memory>
#include <string>
#include <vector>

#include "protocols/frontend/module/api_module.hpp"

namespace muster::changes {

struct api_context : common::product_dependencies {
  frontend::backup_check admit;
  /// Empty if this node serves no API that has environments.
  std::vector<std::string> environments;
};

/// The routes under `/muster/v1/policies`.
common::product policy_product(std::shared_ptr<const api_context> shared);

} // namespace muster::changes
