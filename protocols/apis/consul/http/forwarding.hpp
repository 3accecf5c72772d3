#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "protocols/apis/consul/v1/base/blocking.hpp"
#include "protocols/frontend/routing/route.hpp"
#include "protocols/frontend/store/datacenters.hpp"

/// Requests that one datacenter forwards to another.
namespace muster::consul {

/// Names the datacenter that has forwarded a request.
inline constexpr std::string_view forwarded_header = "X-Muster-Forwarded";

/// Sends the request to `call::remote`, and returns its response.
boost::asio::awaitable<v1::reply> forward(common::context& from,
                                          const v1::call& c,
                                          const v1::query_options& options);

/// For `common::datacenters::serve`. The requests go to this node's own port,
/// so that its limits, ACLs and audit log apply to them.
common::datacenters::call forwarded_requests_to(const std::string& address,
                                                std::uint16_t port,
                                                bool is_tls);

} // namespace muster::consul
