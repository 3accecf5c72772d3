#pragma once

#include <string>
#include <string_view>

#include "actors/accounts/oidc/configuration.hpp"
#include "actors/accounts/oidc/url.hpp"
#include "actors/core/base/result.hpp"

/// Provider metadata (OpenID Connect Discovery 1.0).
namespace muster::oidc {

/// The URL of the metadata document.
url discovery_url(const configuration& of);

/// The metadata that a login needs.
struct provider_metadata {
  std::string authorization_endpoint; ///< a URL, for browsers
  url token_endpoint;
  url jwks; ///< its keys
  /// Whether the client secret is sent in a header instead of the form.
  bool takes_basic = true;
  /// Whether authorization responses name their issuer (RFC 9207).
  bool names_issuer = false;
};

/// Fails with `unavailable` and a reason for the operator if the document is
/// invalid, belongs to another issuer, or would downgrade from TLS.
result<provider_metadata> read_metadata(std::string_view json,
                                        const configuration& of);

} // namespace muster::oidc
