#pragma once

#include <string>
#include <vector>

#include "actors/node/settings/settings.hpp"
#include "protocols/base/metrics/metrics.hpp"

/// Connects the node's settings and status to the clients of external systems.
namespace muster {

/// The files that the process's `NAME_FILE` variables name.
std::vector<std::string> secret_files();

/// Passes the changed credentials on to their clients, records them in
/// `running`, and returns the names of their settings.
std::vector<std::string> take_credentials(loaded_settings& running,
                                          const loaded_settings& fresh);

/// `node` is this node's address.
common::warning_source external_system_warnings(std::string node);

} // namespace muster
