#pragma once

#include "protocols/apis/consul/http/routes.hpp"
#include "protocols/apis/consul/v1/base/endpoint.hpp"
#include "protocols/frontend/routing/route.hpp"

namespace muster::consul {

/// Handles one Consul API request: waits for the leader if necessary, runs the
/// handler, executes its side effects, and holds a blocking query.
boost::asio::awaitable<http::response>
exchange_with(common::context& from, const v1::endpoint& to, port_kind port);

} // namespace muster::consul
