#pragma once

#include "tools/musterctl/commands.hpp"

namespace muster::ctl::conflux {

/// Declares musterctl's commands for Conflux, Muster's config release API. Call
/// it after `add_config`, whose commands it extends.
void add_commands(CLI::App& app, action& chosen);

} // namespace muster::ctl::conflux
