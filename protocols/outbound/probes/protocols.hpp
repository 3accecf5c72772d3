#pragma once

#include <stop_token>

#include "protocols/outbound/connection.hpp"
#include "protocols/outbound/probes/probe.hpp"

/// Health probes over HTTP/2 PING, gRPC and MySQL. Private to this library.
/// Arguments must live until the probe has ended.
namespace muster::outbound::probes {

boost::asio::awaitable<report> ping(connection& link);
boost::asio::awaitable<report> call_health(connection& link,
                                           const grpc& request, bool uses_tls);
boost::asio::awaitable<report>
query_mysql(const mysql& request, const std::string& ip, std::uint16_t port,
            milliseconds timeout, const std::stop_token& stop);

} // namespace muster::outbound::probes
