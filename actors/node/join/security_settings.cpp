#include "actors/node/join/security_settings.hpp"

#include <string>

#include "actors/node/interfaces.hpp"
#include "actors/node/security/anonymous_access.hpp"
#include "actors/node/security/exposure.hpp"
#include "actors/node/settings/modules.hpp"

namespace muster {

pb::SecuritySettings security_settings_of(const settings& s) {
  pb::SecuritySettings out;
  out.set_allows_downgrade(s.security.allows_downgrade);
  // Members of different versions compare these names, so they never change.
  const auto add = [&](const std::string& name, bool is_enforced) {
    *(is_enforced ? out.add_enforced() : out.add_open()) = name;
  };
  add("security.mode=strict", s.security.is_strict());
  add("core.auth.enabled=true", s.auth.enabled);
  add("core.auth.admin.enabled=true", s.auth.guards_admin());
  add("core.auth.console.enabled=true", s.auth.guards_console());
  add("core.auth.metrics.enabled=true", s.auth.metrics_enabled);
  if (s.auth.enabled)
    add("an empty auth.anonymous.read", s.auth.anonymous_read.empty());
  add("mandatory client certificates",
      s.tls.is_on() && s.tls.clients == "need" && !s.tls.plain_too);
  // A disabled module is in neither list, so members can differ in their APIs.
  const auto apis = report_exposure(s, node_tables_of(s), true).apis;
  for (const auto* spec : enabled_modules(s)) {
    bool is_served = false;
    bool is_open = false;
    for (const auto& api : apis)
      if (api.name.starts_with(spec->title)) {
        is_served = true;
        is_open = is_open || api.is_open;
      }
    // The settings above cover the Nacos API.
    if (is_served && (spec->port != nullptr || spec->grpc_port != nullptr))
      add("access control for " + std::string(spec->name), !is_open);
  }
  return out;
}

} // namespace muster
