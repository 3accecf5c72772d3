#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <vector>

#include "protocols/common/calls/io_pool.hpp"
#include "protocols/common/requests/route.hpp"

/// What probes and load balancers ask. Nobody needs an account, and no actor is
/// asked.
namespace muster::admin {

struct health_sources {
  common::io_pool* pool = nullptr; ///< outlives the listener
  /// How many partitions that are held here have had no leader for so long. Any
  /// thread.
  std::function<std::size_t(milliseconds)> leaderless_for = {};
};

/// Adds `/health` and what is below it, and Batata's `/v3/console/health`,
/// which is also below `console_path`.
void add_health(std::vector<common::product>& to, health_sources from,
                std::string console_path);

} // namespace muster::admin
