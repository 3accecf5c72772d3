#pragma once

#include <string>
#include <vector>

#include "actors/core/base/result.hpp"
#include "actors/node/application.hpp"
#include "actors/node/settings/settings.hpp"

namespace muster {

/// The names of the settings that have changed.
struct settings_difference {
  std::vector<std::string> taken;   ///< these apply to a running node
  std::vector<std::string> waiting; ///< these apply after a restart
};
settings_difference difference(const loaded_settings& running,
                               const loaded_settings& fresh);

/// Reloads the changed TLS files and logs the outcome.
void renew_certificates(application& app, const settings& running);

/// Applies only the credentials of external systems, and logs the outcome.
void renew_credentials(loaded_settings& running,
                       const result<loaded_settings>& fresh);

/// Handles SIGHUP. `fresh` has the settings that the process would read if it
/// started now. Applies those that can change at runtime (logging, TLS between
/// nodes, the drain timeout, credentials), reopens the log files, reloads the
/// TLS files and updates `running`. It logs what changed and what needs a
/// restart. On any error, it only reopens the log files and logs the cause.
void reload(application& app, loaded_settings& running,
            const result<loaded_settings>& fresh);

} // namespace muster
