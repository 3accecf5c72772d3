#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "actors/core/base/http_url.hpp"

/// URLs as Go's net/url accepts them. Pure; any thread.
namespace muster::outbound {

/// Unlike parse_http_url(), it takes credentials, drops a fragment, leaves
/// spaces and non-ASCII text to be encoded when sent, and reads an empty host
/// before a port as localhost.
std::optional<http_url> parse_lenient_url(std::string_view text);

/// The target of a Location header (RFC 3986, 5.2).
std::optional<http_url> resolve_reference(const http_url& base,
                                          std::string_view reference);

/// `host:port`, with brackets around an IPv6 address.
std::string authority(const std::string& host, std::uint16_t port);

/// The value of the Host header: no default port and no IPv6 zone.
std::string host_header(const http_url& url);

/// The whole URL without its credentials.
std::string to_string(const http_url& url);

} // namespace muster::outbound
