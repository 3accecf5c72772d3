#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "protocols/frontend/routing/route.hpp"

namespace muster::conflux {

struct address_dependencies final : common::product_dependencies {
  std::string host; ///< empty if the API listens wherever the main port does
  std::uint16_t port = 0;
};

/// Reports on the main port where this API listens. `musterctl login` uses it,
/// so that it never sends a token to another program's port on the same host.
common::product
address_product(std::shared_ptr<const address_dependencies> deps);

} // namespace muster::conflux
