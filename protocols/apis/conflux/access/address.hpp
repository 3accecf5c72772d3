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

/// Serves the address of the Conflux config release API on the main port, so
/// that `musterctl login` never sends a token to another program on the host.
common::product
address_product(std::shared_ptr<const address_dependencies> deps);

} // namespace muster::conflux
