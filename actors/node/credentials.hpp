#pragma once

#include <map>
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

/// Logs the failures that the status shows, so that their causes outlast them.
/// Used by one thread.
class external_failure_log {
public:
  /// Logs the causes that have changed, at most once a minute for each system.
  void update();

private:
  struct logged_failure {
    std::string reason;
    steady_time quiet_until;
  };
  std::map<std::string, logged_failure> by_title_;
};

} // namespace muster
