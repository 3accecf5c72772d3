#pragma once

#include <string>

#include "tools/musterctl/client/node_client.hpp"

namespace muster::ctl {

/// Nacos' API accepts any namespace ID, so a typo would go unnoticed. Says
/// nothing if the namespaces cannot be listed. Returns whether it has warned.
bool warn_of_unknown_namespace(const node_client& node, const std::string& id);

} // namespace muster::ctl
