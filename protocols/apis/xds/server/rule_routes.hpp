#pragma once

#include <cstddef>

#include "protocols/frontend/routing/route.hpp"

/// Read-only HTTP handlers that validate and explain traffic rules against the
/// node's newest xDS snapshot. Their dependencies are an `api_context`.
namespace muster::xds {

/// Enough for the largest rule with every byte percent-encoded.
inline constexpr std::size_t check_body_bytes_max = std::size_t{1} << 20U;

/// What would happen if `content` were published as the rule config `dataId` of
/// `namespaceId`. The caller must be allowed to publish it.
boost::asio::awaitable<http::response> check_rule(common::context& c);
/// Where a client with the caller's permissions would send a request.
boost::asio::awaitable<http::response> explain_request(common::context& c);

} // namespace muster::xds
