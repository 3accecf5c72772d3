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

/// Returns whether the other members are known to be down, not only cut off.
/// With this check, a node without a leader passes `/health/ready?stale=true`
/// only during such an outage.
using outage_check =
    std::function<boost::asio::awaitable<bool>(std::size_t other_members)>;

/// Adds the routes of `/health`, and `/v3/console/health`, which is also served
/// below `console_path`. `pool` must outlive the listener. It is null when the
/// routes are only listed for the reference manual.
void add_health(std::vector<common::product>& to, common::io_pool* pool,
                std::string console_path, outage_check is_outage = {});

} // namespace muster::admin
