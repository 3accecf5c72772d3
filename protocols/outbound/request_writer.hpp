#pragma once

#include <cstdint>
#include <string>

#include "protocols/outbound/failure.hpp"
#include "protocols/outbound/message.hpp"

/// What the client sends. Pure; any thread.
namespace muster::outbound {

/// Fails for a method, host or header that cannot be sent safely.
outcome<void> validate(const request& what);

/// The head of a valid request. With `proxy`, it is addressed to that proxy.
std::string request_head(const request& what, const http_url* proxy = nullptr);

enum class route : std::uint8_t { direct, forward, tunnel };

/// How a request for which a proxy is set reaches `hosts`: its own host, or the
/// addresses that passed the filter. Never empty.
route choose_route(const request& what, const ip_addresses& hosts);

/// Asks `proxy` for a tunnel to `target`, which is `host:port`.
std::string tunnel_request(const std::string& target, const http_url& proxy);

/// Whether `got` is a redirect that can be followed.
bool is_redirect(const response& got);

/// Turns `what` into the request that follows the redirect `got`, by the rules
/// of Go's http.Client. False if the Location is not an http or https URL.
bool apply_redirect(request& what, const response& got);

} // namespace muster::outbound
