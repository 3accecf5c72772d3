#pragma once

#include "tools/musterctl/commands.hpp"

namespace muster::ctl::conflux {

/// Works like the functions in commands.hpp. Call it after `add_config`, whose
/// commands it extends.
void add_commands(CLI::App& app, action& chosen);

} // namespace muster::ctl::conflux
