#pragma once

#include <string>
#include <string_view>

#include "actors/core/base/http_url.hpp"
#include "actors/core/base/result.hpp"
#include "actors/support/accounts/oidc/configuration.hpp"

/// Provider metadata (OpenID Connect Discovery 1.0).
namespace muster::oidc {

/// The URL of the issuer's `/.well-known/openid-configuration` document.
http_url discovery_url(const configuration& of);

/// The metadata that a login needs.
struct provider_metadata {
  std::string authorization_endpoint; ///< a URL, for browsers
  http_url token_endpoint;
  http_url jwks; ///< its keys
  /// Whether our secret goes into a header or into the form.
  bool takes_basic = true;
  /// Whether authorization responses name their issuer (RFC 9207).
  bool names_issuer = false;
};

/// Fails with `unavailable` and a reason for the operator if the document is
/// invalid, belongs to another issuer, or would downgrade from TLS.
result<provider_metadata> read_metadata(std::string_view json,
                                        const configuration& of);

} // namespace muster::oidc
