#pragma once

#include <optional>
#include <string>

#include "actors/core/base/http_url.hpp"
#include "actors/core/base/result.hpp"

namespace muster::outbound {

/// Chooses the proxy for a URL by the rules of Go's httpproxy package. Value
/// type; any thread.
struct proxy_rules {
  std::string http_proxy = {};
  std::string https_proxy = {};
  /// Comma-separated: `*`, IP addresses, CIDR ranges and domains. A domain
  /// includes its subdomains; with a leading dot it means only those. Addresses
  /// and domains may have a port.
  std::string no_proxy = {};

  /// HTTP_PROXY, HTTPS_PROXY and NO_PROXY, or else their lowercase forms, as
  /// they were at the first call.
  static const proxy_rules& from_environment();

  /// Nothing: connect directly. Fails if the proxy is not an http:// URL.
  result<std::optional<http_url>> proxy_for(const http_url& target) const;
};

/// `localhost`, or a loopback or unspecified address. A proxy would take these
/// for its own machine, so they are never sent to one.
bool is_this_machine(const std::string& host);

} // namespace muster::outbound
