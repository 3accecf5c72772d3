#pragma once

#include "protocols/common/requests/route.hpp"
#include "protocols/consul/http/routes.hpp"
#include "protocols/consul/v1/base/endpoint.hpp"

namespace muster::consul {

/// Answers one request: waits for the leader where that is asked for, runs the
/// handler, does what it wants done, and holds a blocking query.
boost::asio::awaitable<http::response>
exchange_with(common::context& from, const v1::endpoint& to, port_kind port);

} // namespace muster::consul
