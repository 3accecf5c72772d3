#pragma once

#include <memory>
#include <string>

#include "actors/core/audit/ports.hpp"
#include "protocols/frontend/routing/route.hpp"

/// Serves the audit log in the format of Batata, a Nacos-compatible server. It
/// is a separate route set (`product`), because it has other dependencies.
namespace muster::nacos {

struct audit_dependencies final : common::product_dependencies {
  std::shared_ptr<audit::recorder> log; ///< null if there is no audit log
};

/// Errors are formatted as in `http_product`, which has the same context path,
/// comes first and handles the requests that match no route here either.
common::product audit_product(std::shared_ptr<const audit_dependencies> deps,
                              std::string context_path = "/nacos");

} // namespace muster::nacos
