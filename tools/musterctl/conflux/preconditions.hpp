#pragma once

#include <string>
#include <vector>

#include "tools/musterctl/conflux/plan.hpp"

/// Checks for concurrent changes and exceeded quotas when `musterctl apply`
/// writes to Conflux, the config release API.
namespace muster::ctl::conflux {

/// Sends a write to the path `below` a config, unless the config has changed
/// since the node returned it as `config`.
json::value send_if_unchanged(const client& api_client,
                              const json::value& config,
                              const std::string& method,
                              const std::string& below,
                              const json::object& body);

/// Describes the quotas that the plans would exceed. The node validates one
/// content at a time, so it cannot count them.
std::vector<std::string> exceeded_quotas(const client& api_client,
                                         const std::vector<plan>& plans);

} // namespace muster::ctl::conflux
