#pragma once

#include <string>

#include "actors/core/base/result.hpp"
#include "actors/node/settings/settings.hpp"
#include "actors/runtime/cluster/options.hpp"
#include "storage/rocksdb/data_dir.hpp"

/// Connects the settings and the data directory to the actor that joins a
/// cluster.
namespace muster {

/// Checks `cluster.join-token` before anything starts. `is_new` means that the
/// data directory has no members yet, so the token is needed.
result<void> check_join_token(const settings& s, bool is_new);

/// Fills in `options.join`, and `options.tls` for a cluster that has its own
/// CA. Call it after `remember_in`. The directory must outlive the options.
result<void> set_up_joining(const settings& s,
                            const storage::data_dir& directory,
                            runtime::cluster_options& options);

/// The output of `--create-join-token`. `lifetime` is a text such as `1h`.
result<std::string> create_temporary_token(const settings& s,
                                           const std::string& lifetime);

} // namespace muster
