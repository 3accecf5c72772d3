#pragma once

#include <span>
#include <vector>

#include "actors/node/settings/settings.hpp"
#include "protocols/frontend/module/module_spec.hpp"

/// The API modules built into this program, and their configured ports.
namespace muster {

/// Generated from the list in actors/node/CMakeLists.txt, and in its order.
std::span<const frontend::module_spec* const> module_specs();
/// The same with their factories. Only a server links this one.
std::span<const frontend::module_entry> module_entries();

/// The module's gRPC port must use TLS, and the node has no certificate.
bool lacks_certificate(const frontend::module_spec& spec, const settings& s);
std::vector<const frontend::module_spec*> enabled_modules(const settings& s);

/// The result refers to `s`.
frontend::settings_context settings_context_of(const settings& s);

/// A port with its settings. The address is never empty.
struct module_port : frontend::port_settings {
  const frontend::port_spec* spec = nullptr;
};

module_port port_of(const frontend::port_spec& spec, const settings& s);
/// A port that several of the modules use is listed once.
std::vector<module_port>
ports_of(std::span<const frontend::module_spec* const> modules,
         const settings& s);

/// Whether the main port also serves this module. By default, it does only if
/// that exposes the API on no additional address.
bool is_on_main_port(const frontend::module_spec& spec, const settings& s);

} // namespace muster
