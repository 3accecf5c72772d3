#pragma once

#include <boost/asio/awaitable.hpp>

#include "actors/api/node.hpp"

/// A node acknowledges a change of instances before its catalog has it. A
/// request that reads the catalog waits for such changes instead.
namespace muster::common {

inline bool lacks_own_instances(const api::node& node) {
  return node.catalog_lacks(api::catalog_input::instances);
}

/// Gives up after half a second, because an older snapshot is better than no
/// response.
boost::asio::awaitable<void> await_own_instances(const api::node& node);

} // namespace muster::common
