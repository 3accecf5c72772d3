#pragma once

#include "actors/core/base/result.hpp"
#include "actors/core/cluster/start.hpp"
#include "actors/node/settings/settings.hpp"
#include "actors/runtime/cluster/options.hpp"
#include "storage/rocksdb/data_dir.hpp"

/// Reads the node's identity and cluster from files in its data directory:
/// CLUSTER is the membership record, FOUNDERS lists the initial members until
/// that record exists, AGE is the directory's age (directory_age.hpp), and
/// KNOWN has the ages that other members reported.
namespace muster {

inline constexpr const char* record_note = "CLUSTER";
inline constexpr const char* founders_note = "FOUNDERS";
/// Exists only while `--force-new-cluster` is unfinished. It has the former
/// cluster's ID on its first line, and then the report.
inline constexpr const char* recovery_note = "RECOVERY";

/// Whether the members must come from the address server, because one is
/// configured and the data directory does not list them. It changes nothing.
result<bool> needs_address_server(const settings& s);

/// Determines the node's cluster from its data directory and settings, and
/// queries the address server if needed. It changes nothing. Error messages are
/// meant for an operator.
result<cluster::start_plan> plan_own_start(const settings& s);

/// Returns the identity to write to a new directory or to expect in an old one.
storage::data_dir_options data_of(const settings& s,
                                  const cluster::start_plan& plan);

/// Loads the notes into `options` and lets the node store them. It also
/// advances the directory's age. The directory must outlive the node.
result<void> remember_in(const storage::data_dir& directory,
                         runtime::cluster_options& options);

} // namespace muster
