#pragma once

#include "protocols/apis/consul/v1/base/blocking.hpp"
#include "protocols/frontend/http/local_client.hpp"
#include "protocols/frontend/routing/route.hpp"
#include "protocols/frontend/store/datacenters.hpp"

/// Requests that one datacenter forwards to another.
namespace muster::consul {

/// Sends the request to `call::remote`, and returns its response.
boost::asio::awaitable<v1::reply> forward(common::context& from,
                                          const v1::call& c,
                                          const v1::query_options& options);

/// For `common::datacenters::serve`. The limits, ACLs and audit log of `port`
/// apply to the requests, with the address of the original client.
common::datacenters::call forwarded_requests_to(const http::local_client& port);

} // namespace muster::consul
