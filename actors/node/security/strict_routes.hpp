#pragma once

#include <deque>
#include <span>
#include <vector>

#include "protocols/frontend/routing/route.hpp"

namespace muster {

/// The permission of an HTTP route in strict mode.
common::permission strict_permission(common::permission needs);

/// Makes HTTP routes deny by default, for `security.mode=strict`. The original
/// products leave some routes open even with authentication on.
class strict_routes {
public:
  /// Gives every such route the permission of its `strict_rule`. The products
  /// then refer to routes that this object owns.
  void apply(std::span<common::product> products);

private:
  std::deque<std::vector<common::route>> tables_;
};

} // namespace muster
