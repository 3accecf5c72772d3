#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/core/base/http_url.hpp"
#include "actors/core/base/result.hpp"
#include "actors/support/accounts/oidc/configuration.hpp"
#include "actors/support/accounts/oidc/discovery.hpp"
#include "actors/support/accounts/oidc/pending_login.hpp"

/// Builds requests to an OpenID Connect provider and parses its responses.
namespace muster::oidc {

struct http_request {
  http_url to;
  std::string method = "GET";
  std::vector<std::pair<std::string, std::string>> headers = {};
  std::string body = {};
};
struct provider_response {
  unsigned status = 0;
  std::string body;
  std::vector<std::pair<std::string, std::string>> headers = {};
};

/// Builds the browser's login URL for the code flow with PKCE (S256).
std::string authorization_url(const configuration& of,
                              const provider_metadata& at,
                              const pending_login& login);

/// Builds the request that exchanges the authorization code for tokens.
http_request token_request(const configuration& of, const provider_metadata& at,
                           const pending_login& login, std::string_view code);

/// Returns the ID token. Fails with `unauthenticated` and the reason if the
/// provider rejected the request, or `unavailable` if the response is invalid.
result<std::string> read_token_response(const provider_response& from);

/// Sanitizes a provider's error code, such as `invalid_grant`, for the log.
std::string shown_error(std::string_view code);

} // namespace muster::oidc
