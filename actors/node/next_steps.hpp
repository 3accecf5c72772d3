#pragma once

#include <string>

#include <spdlog/spdlog.h>

#include "actors/core/cluster/members.hpp"
#include "actors/node/accounts.hpp"
#include "actors/node/settings/settings.hpp"

namespace muster {

/// Ends the log of a first start with where to go next.
inline void log_next_steps(const settings& chosen,
                           const std::string& advertised_host) {
  // A certificate is more likely to name the advertised host than loopback.
  auto host = chosen.tls.is_on() ? advertised_host : chosen.server.address;
  if (host == "0.0.0.0" || host == "::")
    host = "127.0.0.1";
  const auto address = cluster::address_text(host, chosen.server.port);
  const auto flags =
      "--node " + address + (chosen.tls.is_on() ? " --ca CA-FILE" : "");
  spdlog::info("this is the node's first start. Next steps:");
  // This address redirects to the console, or says why there is none.
  if (chosen.console.has_page && chosen.console_port() != 0)
    spdlog::info("  open the console: {}://{}{}/index.html",
                 chosen.tls.is_on() ? "https" : "http", address,
                 chosen.server.context_path);
  if (switches_of(chosen).any())
    spdlog::info("  log in: musterctl login {}", flags);
  spdlog::info("  check the node: musterctl status {}", flags);
  spdlog::info("  read the manual: tutorials/first-steps.md, in "
               "/usr/share/doc/muster or deploy/docs");
}

} // namespace muster
