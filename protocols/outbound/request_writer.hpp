#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "protocols/outbound/failure.hpp"
#include "protocols/outbound/message.hpp"

/// Validates, serializes and redirects outgoing HTTP requests. Pure; any
/// thread.
namespace muster::outbound {

/// Fails for a method, host or header that cannot be sent safely.
outcome<void> validate(const request& request);

/// The head of a valid request. With `proxy`, it is addressed to that proxy.
std::string request_head(const request& request,
                         const http_url* proxy = nullptr,
                         bool keeps_alive = false);

enum class route : std::uint8_t { direct, forward, tunnel };

/// How a request for which a proxy is set reaches `hosts`: its own host, or the
/// addresses that passed the filter. Never empty.
route choose_route(const request& request, const ip_addresses& hosts);

/// Asks `proxy` for a tunnel to `target`, which is `host:port`.
std::string tunnel_request(const std::string& target, const http_url& proxy);

/// As in Go, a caller that asks for an encoding or a range gets the raw body.
bool decodes_gzip(const request& request);

/// Whether `got` is a redirect that `policy` follows for `request`.
bool follows_redirect(redirect_policy policy, const request& request,
                      const response& got);

/// Turns `request` into the request that follows the redirect `got`, by the
/// rules of Go's http.Client: only `first_host` and its subdomains get
/// credentials. Unlike in Go, a step from HTTPS to HTTP drops them too. If the
/// Location is invalid or `policy` refuses it, `request` stays as it was.
outcome<void> apply_redirect(redirect_policy policy, request& request,
                             const response& got, std::string_view first_host);

} // namespace muster::outbound
