#pragma once

#include <optional>
#include <string_view>

#include "protocols/apis/consul/v1/base/call.hpp"
#include "protocols/frontend/routing/route.hpp"
#include "protocols/outbound/probing/networks.hpp"

/// The steps of Consul's HTTP server before and after its handlers.
namespace muster::consul {

/// Returns the token in `?token=`, `X-Consul-Token` or `Authorization`, or "".
std::string_view secret_of(const http::request& request,
                           const common::params& query);

/// Returns the peer's address, or the client's as reported by trusted proxies.
std::string_view caller_of(const http::request& request,
                           const probing::networks& proxies);

/// Returns the response for a request target that must not reach a handler.
std::optional<v1::reply> refuse_target(const http::request& request);

/// Adds the common headers. `denies` is whether the default ACL policy is deny.
http::response to_response(v1::reply response, const http::request& request,
                           bool denies);

http::response refusal_response(const common::refusal& why,
                                const http::request& request, bool denies);

} // namespace muster::consul
