#pragma once

#include <optional>
#include <string_view>

#include "protocols/common/requests/route.hpp"
#include "protocols/consul/v1/base/call.hpp"
#include "protocols/probing/networks.hpp"

/// What Consul's HTTP server does before and behind its handlers.
namespace muster::consul {

/// From `?token=`, `X-Consul-Token` or `Authorization`; empty: none.
std::string_view secret_of(const http::request& request,
                           const common::params& query);

/// The connection's other end, or whom proxies that are trusted name.
std::string_view caller_of(const http::request& request,
                           const probing::networks& proxies);

/// Of a target that no handler is to see.
std::optional<v1::reply> refuse_target(const http::request& request);

/// With what all answers have. `denies`: what no rule speaks of.
http::response to_response(v1::reply said, const http::request& request,
                           bool denies);

http::response refusal_response(const common::refusal& why,
                                const http::request& request, bool denies);

} // namespace muster::consul
