#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/split.hpp"
#include "actors/node/accounts.hpp"
#include "actors/node/front_ends/front_end.hpp"
#include "actors/node/limits.hpp"
#include "actors/support/settings/values.hpp"
#include "protocols/frontend/http/server.hpp"

/// Derives the HTTP server's options and CORS policy from the node's settings.
namespace muster {

inline http::cors_policy cors_of(const settings& s) {
  const auto list = [](std::string_view text) {
    std::vector<std::string> out;
    for (const auto each : split(text, ',')) {
      auto one = ascii::trim_space(each);
      if (one.ends_with('/')) // as copied from a browser's address bar
        one.remove_suffix(1);
      if (!one.empty())
        out.emplace_back(one);
    }
    return out;
  };
  return {.origins = list(s.cors.origins),
          .methods = list(s.cors.methods),
          .headers = list(s.cors.headers),
          .allows_credentials = s.cors.credentials,
          .max_age = s.cors.max_age,
          // The console's page, whose session is a cookie.
          .closed_paths = {"/ui/", s.console.context_path + "/ui/",
                           s.server.context_path + "/ui/"}};
}

/// The main port's settings. Other HTTP ports share its limits and TLS.
inline http::server_settings http_of(const front_end_dependencies& deps) {
  const auto& s = deps.chosen;
  http::server_settings o;
  o.bind = s.server.address;
  o.port = s.server.port;
  o.limits.connections_max = s.http.connections_max;
  if (s.limits.connections_per_address != 0)
    o.limits.connections_per_ip_max = s.limits.connections_per_address;
  o.limits.head_bytes_max = s.http.head_bytes_max;
  o.limits.body_bytes_max = s.http.body_bytes_max;
  o.limits.body_bytes_total_max =
      std::max(s.memory.request_bytes, s.http.body_bytes_max);
  o.limits.requests_max =
      std::min<std::size_t>(o.limits.requests_max, s.memory.requests_max);
  o.limits.head_timeout = s.http.head_timeout;
  o.limits.body_total_timeout = s.http.request_timeout;
  o.limits.idle_timeout = s.http.keep_alive;
  o.overload = overload_rules_of(s);
  o.auth = switches_of(s);
  o.compat_switches = {true, s.compatibility.client, s.compatibility.admin,
                       s.compatibility.console};
  o.authn = deps.authn;
  o.traffic = deps.traffic;
  o.audit = deps.audit;
  o.tls = deps.http_tls;
  o.send_budget = deps.send_budget;
  o.cors = cors_of(s);
  return o;
}

} // namespace muster
