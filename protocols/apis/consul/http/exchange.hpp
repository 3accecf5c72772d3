#pragma once

#include "protocols/apis/consul/http/routes.hpp"
#include "protocols/apis/consul/v1/base/endpoint.hpp"
#include "protocols/frontend/routing/route.hpp"

namespace muster::consul {

/// Handles one request: waits for the leader if the request needs that, runs
/// the handler, carries out its effects, and holds a blocking query.
boost::asio::awaitable<http::response>
exchange_with(common::context& from, const v1::endpoint& to, port_kind port);

} // namespace muster::consul
