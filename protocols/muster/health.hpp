#pragma once

#include <string>
#include <vector>

#include "protocols/common/calls/io_pool.hpp"
#include "protocols/common/requests/route.hpp"

/// Endpoints for probes and load balancers. They need no account and call no
/// actor.
namespace muster::admin {

/// Adds `/health` and its subpaths, and Batata's `/v3/console/health`, which is
/// also served below `console_path`. `pool` must outlive the listener; it is
/// null if the routes are only listed.
void add_health(std::vector<common::product>& to, common::io_pool* pool,
                std::string console_path);

} // namespace muster::admin
