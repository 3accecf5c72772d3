#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/accounts/oidc/configuration.hpp"
#include "actors/accounts/oidc/discovery.hpp"
#include "actors/accounts/oidc/pending_log_in.hpp"
#include "actors/core/base/http_url.hpp"
#include "actors/core/base/result.hpp"

/// What is sent to a provider, and what comes back.
namespace muster::oidc {

/// A request over HTTP.
struct http_request {
  http_url to;
  std::string method = "GET";
  std::vector<std::pair<std::string, std::string>> headers = {};
  std::string body = {};
};
struct http_answer {
  unsigned status = 0;
  std::string body;
};

/// Where the browser goes to log in: authorization code with PKCE (S256).
std::string authorization_url(const configuration& of,
                              const provider_metadata& at,
                              const pending_log_in& what);

/// Changes a code, which the browser brought back, into tokens.
http_request token_request(const configuration& of, const provider_metadata& at,
                           const pending_log_in& what, std::string_view code);

/// The ID token. `unauthenticated`: the provider says no, and to what;
/// `unavailable`: that is no answer.
result<std::string> read_token_answer(const http_answer& from);

/// A provider's word for what went wrong, fit for a log: `invalid_grant`.
std::string shown_error(std::string_view code);

} // namespace muster::oidc
