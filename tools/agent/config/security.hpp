#pragma once

#include "tools/agent/config/agent_config.hpp"
#include "tools/agent/config/sources.hpp"

namespace muster::agent::conf {

/// Fills in tokens, TLS and `runs_scripts`, and refuses the protections that
/// the agent cannot provide. The listeners, the datacenter and the domain must
/// be set already.
void read_security(sources& given, agent_config& into);

} // namespace muster::agent::conf
