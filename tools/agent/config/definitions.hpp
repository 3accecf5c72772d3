#pragma once

#include "tools/agent/config/agent_config.hpp"
#include "tools/agent/config/sources.hpp"

namespace muster::agent::conf {

/// Fills in `services` and `checks`. `runs_scripts` must be set already.
void read_definitions(sources& given, agent_config& into);

} // namespace muster::agent::conf
