#pragma once

#include <memory>
#include <string>
#include <vector>

#include "actors/core/base/result.hpp"
#include "actors/node/recovery/partitions.hpp"
#include "storage/rocksdb/engine.hpp"

/// The data directories of other surviving members, from which a recovery after
/// quorum loss (`--force-new-cluster`) takes partitions. They never change.
namespace muster::recovery {

/// One such directory, opened for reading and locked.
struct source_directory {
  std::string path;
  /// The address of its member, for people.
  std::string member;
  std::unique_ptr<storage::engine> stores;
  std::vector<replica_survey> replicas;
};

/// `target` has the directory that is being recovered, the keys and the number
/// of partitions. Fails with `invalid_argument` for a directory that is not a
/// member's of the cluster `cluster_id`, and with `unavailable` if it is in
/// use.
result<std::vector<source_directory>>
open_sources(const std::vector<std::string>& paths,
             const storage::engine_options& target,
             const std::string& cluster_id);

/// Records the sources in the directory that is being recovered.
result<void> remember_sources(const storage::data_dir& target,
                              const std::vector<source_directory>& sources);

/// An interrupted recovery must finish with the sources that it began with.
/// With others, it would silently leave out partitions or mix their logs.
result<void> check_same_sources(const storage::data_dir& target,
                                const std::vector<source_directory>& sources);

/// The file that `remember_sources` writes.
inline constexpr const char* sources_note = "SOURCES";

} // namespace muster::recovery
