#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <vector>

#include "protocols/common/calls/io_pool.hpp"
#include "protocols/common/requests/route.hpp"

/// Endpoints for probes and load balancers. They need no account and call no
/// actor.
namespace muster::admin {

struct health_sources {
  common::io_pool* pool = nullptr; ///< must outlive the listener
  /// Counts the local partitions that have had no leader for that long. It is
  /// called on any thread.
  std::function<std::size_t(milliseconds)> leaderless_for = {};
};

/// Adds `/health` and its subpaths, and Batata's `/v3/console/health`, which is
/// also served below `console_path`.
void add_health(std::vector<common::product>& to, health_sources from,
                std::string console_path);

} // namespace muster::admin
