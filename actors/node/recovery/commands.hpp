#pragma once

#include <string>
#include <vector>

#include "actors/core/base/result.hpp"
#include "actors/node/settings/settings.hpp"

/// The options of musterd that work on a data directory and then exit. Each
/// returns the text to print. `invalid_argument`: the command does not apply to
/// this directory, and nothing was changed.
namespace muster::recovery {

/// `--recovery-report`: what `force_new_cluster` would keep and lack.
result<std::string> report(const settings& s,
                           const std::vector<std::string>& sources);

/// `--force-new-cluster`: makes a stopped member the only member of a new
/// cluster. `cluster_id` must be that of its present cluster, so that a command
/// left in a start script cannot act a second time. `sources` are the data
/// directories of other survivors. Each partition comes from the most complete
/// replica, and the sources are only read.
result<std::string> force_new_cluster(const settings& s,
                                      const std::string& cluster_id,
                                      const std::vector<std::string>& sources);

/// `--reset-password`: has the running node give `user` a generated password.
result<std::string> reset_password(const settings& s, const std::string& user);

} // namespace muster::recovery
