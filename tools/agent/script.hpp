#pragma once

#include <optional>
#include <stop_token>

#include "protocols/apis/consul/checks/finding.hpp"
#include "tools/agent/notifier.hpp"

namespace muster::agent {

/// Runs a script check without a shell. Exit code 0 passes, 1 is a warning, and
/// everything else is critical. At the timeout, the script's whole process
/// group is killed. Returns nothing if it was stopped.
awaitable<std::optional<consul::checks::finding>>
run_script(const pb::Probe& probe, std::stop_token stop);

} // namespace muster::agent
