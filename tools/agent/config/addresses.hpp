#pragma once

#include "tools/agent/config/agent_config.hpp"
#include "tools/agent/config/sources.hpp"

namespace muster::agent::conf {

/// Fills in the advertised addresses, the listeners and the recursors.
void read_addresses(sources& given, agent_config& into);

/// Returns the nodes of `-cluster`, or else those of `retry_join`.
std::vector<std::string> read_servers(sources& given);

} // namespace muster::agent::conf
