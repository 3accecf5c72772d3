#pragma once

#include "tools/musterctl/commands.hpp"

namespace muster::ctl::conflux {

/// As those of commands.hpp; after `add_config`, whose commands it extends.
void add_commands(CLI::App& app, action& chosen);

} // namespace muster::ctl::conflux
