#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>

#include "protocols/common/requests/route.hpp"

/// The web console.
namespace muster::console {

struct parts;

/// Serves the page at `/` and its resources under `/ui`.
common::product page_product(std::shared_ptr<const parts> with);

struct signpost_parts final : common::product_parts {
  std::atomic<std::uint16_t> port{0}; ///< 0 if there is no console
  std::string context_path;
};

/// Serves `/` on the main port, with a link to the page.
common::product signpost_product(std::shared_ptr<const signpost_parts> with);

} // namespace muster::console
