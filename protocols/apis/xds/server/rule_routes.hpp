#pragma once

#include <cstddef>

#include "protocols/frontend/routing/route.hpp"

/// Routes for the authors of rules. They read the node's newest snapshot, and
/// change nothing. Their product's parts are an `api_context`.
namespace muster::xds {

/// Enough for the largest rule with every byte percent-encoded.
inline constexpr std::size_t check_body_bytes_max = std::size_t{1} << 20U;

/// What would happen if `content` were published as the rule config `dataId` of
/// `namespaceId`. The caller must be allowed to publish it.
boost::asio::awaitable<http::response> check_rule(common::context& c);
/// Where a client with the caller's permissions would send a request.
boost::asio::awaitable<http::response> explain_request(common::context& c);

} // namespace muster::xds
