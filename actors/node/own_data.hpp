#pragma once

#include <optional>

#include "actors/core/base/result.hpp"
#include "actors/core/cluster/start.hpp"
#include "actors/node/settings/settings.hpp"
#include "actors/runtime/cluster/options.hpp"
#include "storage/rocksdb/data_dir.hpp"

/// Whose the data directory is, and what it knows of its cluster. Notes in it:
/// CLUSTER, the cluster's record of its members; FOUNDERS, whom it was begun
/// with before there was a record; AGE, of the directory; KNOWN, whose ages
/// were heard.
namespace muster {

inline constexpr const char* record_note = "CLUSTER";
inline constexpr const char* founders_note = "FOUNDERS";
/// Exists only while `--force-new-cluster` is unfinished. It has the former
/// cluster's ID on its first line, and then the report.
inline constexpr const char* recovery_note = "RECOVERY";

/// Whether the address server has to say who the members are: the settings name
/// one, and the data directory does not know. Changes nothing.
result<bool> needs_address_server(const settings& s);

/// Whom the node lives with, by its data directory and its settings. Asks the
/// address server if it needs one. Changes nothing. The error's text is for an
/// operator.
result<cluster::start_plan> plan_own_start(const settings& s);

/// What is written if the directory is new, and what it has to be if it is not.
storage::data_dir_options data_of(const settings& s,
                                  const cluster::start_plan& plan);

/// Has the node know what is in the notes, and keep them. The directory, which
/// is older afterwards, has to outlive the node.
result<void> remember_in(const storage::data_dir& directory,
                         runtime::cluster_options& options);

} // namespace muster
