#pragma once

#include <span>
#include <vector>

#include "actors/node/settings/settings.hpp"
#include "protocols/frontend/module/module_spec.hpp"

/// The modules of this program.
namespace muster {

/// Generated from the list in actors/node/CMakeLists.txt, and in its order.
std::span<const frontend::module_spec* const> module_specs();
/// The same with their factories. Only a server links this one.
std::span<const frontend::module_entry> module_entries();

std::vector<const frontend::module_spec*> enabled_modules(const settings& s);

/// Whether the main port also serves this module.
bool is_on_main_port(const frontend::module_spec& spec, const settings& s);

} // namespace muster
