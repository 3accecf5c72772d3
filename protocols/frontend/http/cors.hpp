#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "protocols/base/http/http_types.hpp"

namespace muster::http {

/// Which web pages may call a listener (CORS, as in the Fetch standard). Part
/// of the listener's settings; immutable, any thread. It grants no permission:
/// a page authenticates like any other client.
struct cors_policy {
  /// Such as "https://shop.example", or "*" for any. Empty turns CORS off.
  std::vector<std::string> origins;
  std::vector<std::string> methods; ///< empty or "*": any
  std::vector<std::string> headers; ///< empty or "*": any
  /// Applies only to origins that are listed by name, never to "*".
  bool allows_credentials = false;
  std::chrono::seconds max_age{18'000};
  /// Prefixes of paths that stay closed to all other origins, because cookies
  /// authenticate their requests.
  std::vector<std::string> closed_paths;

  /// Makes a request from an origin that is listed by name count as
  /// same-origin, so that handlers' checks against cross-site requests pass.
  void trust_listed_origin(request& request) const;
  /// The response to a preflight that the policy allows; otherwise nothing.
  std::optional<response> preflight(const request& request) const;
  /// For every response, including errors and preflights.
  void add_headers(const request& request, response& to) const;
};

} // namespace muster::http
