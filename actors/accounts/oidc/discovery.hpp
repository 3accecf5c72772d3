#pragma once

#include <string>
#include <string_view>

#include "actors/accounts/oidc/configuration.hpp"
#include "actors/core/base/http_url.hpp"
#include "actors/core/base/result.hpp"

/// What a provider says of itself (OpenID Connect Discovery 1.0).
namespace muster::oidc {

/// Where it says so.
http_url discovery_url(const configuration& of);

/// What a log-in needs of it.
struct provider_metadata {
  std::string authorization_endpoint; ///< a URL, for browsers
  http_url token_endpoint;
  http_url jwks; ///< its keys
  /// Whether our secret goes into a header or into the form.
  bool takes_basic = true;
  /// Its answers to browsers say whose they are (RFC 9207).
  bool names_issuer = false;
};

/// `unavailable` with the reason, for the operator: no such document, of
/// another issuer, or one that leads away from TLS.
result<provider_metadata> read_metadata(std::string_view json,
                                        const configuration& of);

} // namespace muster::oidc
