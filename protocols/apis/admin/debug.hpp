#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <string>

#include "protocols/frontend/routing/route.hpp"

/// The routes of `musterctl debug` (README.md).
namespace muster::admin {

/// Both functions are called on any thread, and must not block.
struct debug_dependencies final : common::product_dependencies {
  /// An additional check after account authorization, because logs and metrics
  /// also describe the APIs that accounts do not protect.
  std::function<result<void>(const http::request&)> admit;
  /// Starts a recording, and passes its ZIP archive to the callback.
  std::function<void(std::chrono::seconds,
                     const std::function<void(result<std::string>)>&)>
      record;
};

/// `dependencies` is null if the routes are only listed.
common::product
debug_product(std::shared_ptr<const debug_dependencies> dependencies);

} // namespace muster::admin
