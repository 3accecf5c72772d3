#pragma once

#include "protocols/base/http/http_types.hpp"
#include "protocols/base/text/words.hpp"

namespace muster::common {

/// Detects cross-site requests, to prevent request forgery (CSRF). Browsers let
/// any page post a form or open a WebSocket, but send its origin.
inline bool is_from_other_site(const http::request& request) {
  if (const auto site = request.header("Sec-Fetch-Site"); !site.empty())
    return site != "same-origin" && site != "none";
  if (!request.has_header("Origin"))
    return false;
  const auto origin = request.header("Origin");
  const auto scheme = origin.find("://");
  return scheme == origin.npos
         || !same_letters(origin.substr(scheme + 3), request.header("Host"));
}

} // namespace muster::common
