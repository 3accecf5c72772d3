#pragma once

#include <string>
#include <vector>

namespace muster::agent {

/// Runs the agent with the flags of `consul agent`, until a signal or a request
/// stops it. Returns the exit code: 0, or 1 if it cannot start.
int run(const std::vector<std::string>& arguments);

} // namespace muster::agent
