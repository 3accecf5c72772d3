#pragma once

#include <memory>

#include "protocols/frontend/routing/route.hpp"

/// The web console.
namespace muster::console {

struct page_dependencies;

/// Serves the page at `/` and its resources under `/ui`.
common::product page_product(std::shared_ptr<const page_dependencies> with);

} // namespace muster::console
