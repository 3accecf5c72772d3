#include "actors/node/settings/modules.hpp"

#include <algorithm>

namespace muster {

bool lacks_certificate(const frontend::module_spec& spec, const settings& s) {
  return spec.grpc_port != nullptr && spec.grpc_port->read(s).needs_tls
         && !s.tls_of_sdk().is_on();
}

std::vector<const frontend::module_spec*> enabled_modules(const settings& s) {
  std::vector<const frontend::module_spec*> enabled;
  for (const auto* spec : module_specs())
    if (spec->is_enabled(s) && !lacks_certificate(*spec, s))
      enabled.push_back(spec);
  return enabled;
}

frontend::settings_context settings_context_of(const settings& s) {
  return {.settings = s,
          .server_address = s.server.address,
          .advertised_ip = s.server.ip,
          .has_accounts = s.auth.enabled || s.auth.guards_admin()
                          || s.auth.guards_console(),
          .clients_need_login = s.auth.enabled,
          .metrics_need_login = s.auth.metrics_enabled,
          .is_strict = s.security.is_strict()};
}

module_port port_of(const frontend::port_spec& spec, const settings& s) {
  module_port out{spec.read(s), &spec};
  if (out.address.empty())
    out.address = s.server.address;
  return out;
}

std::vector<module_port>
ports_of(std::span<const frontend::module_spec* const> modules,
         const settings& s) {
  std::vector<module_port> all;
  for (const auto* each : modules)
    for (const auto* port : {each->port, each->grpc_port})
      if (port != nullptr
          && std::ranges::count(all, port, &module_port::spec) == 0)
        all.push_back(port_of(*port, s));
  return all;
}

bool is_on_main_port(const frontend::module_spec& spec, const settings& s) {
  if (!spec.is_enabled(s) || spec.on_main_port == nullptr)
    return false;
  const auto own = port_of(*spec.port, s);
  const char* any = s.server.address.contains(':') ? "::" : "0.0.0.0";
  return spec.on_main_port(s).value_or(
      own.port != 0 && (own.address == s.server.address || own.address == any));
}

} // namespace muster
