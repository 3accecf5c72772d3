#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <vector>

#include <boost/asio/awaitable.hpp>

#include "protocols/base/async/io_pool.hpp"
#include "protocols/frontend/routing/route.hpp"

/// Endpoints for probes and load balancers. They need no account and call no
/// actor.
namespace muster::admin {

/// Whether the other members, whose number it takes, are known to be down and
/// not only unreachable. If it is set, `/health/ready?stale=true` requires it
/// of a node without a leader.
using outage_check = std::function<boost::asio::awaitable<bool>(std::size_t)>;

/// Adds `/health` and its subpaths, and Batata's `/v3/console/health`, which is
/// also served below `console_path`. `pool` must outlive the listener; it is
/// null if the routes are only listed.
void add_health(std::vector<common::product>& to, common::io_pool* pool,
                std::string console_path, outage_check is_outage = {});

} // namespace muster::admin
