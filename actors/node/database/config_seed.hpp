#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "actors/node/database/initial_import.hpp"
#include "actors/node/settings/settings.hpp"
#include "protocols/frontend/jobs/job.hpp"

namespace muster {

namespace storage {
class data_dir;
class engine;
} // namespace storage

/// Imports the configs in `config.seed-dir` into a new cluster, in a blocking
/// job, and keeps the node closed until then. Used by the main thread.
class config_seed {
public:
  /// Call it before the node starts. Null if there is nothing to import: the
  /// directory is empty, or the node has already completed its first start.
  static result<std::unique_ptr<config_seed>>
  prepare(const settings& s, runtime::node& node, storage::engine& stores);

  config_seed(std::vector<imports::record> records, runtime::node& node,
              const storage::data_dir& directory);

  void start(frontend::job_context context);
  /// Call it before the pool and the node stop.
  void stop();

private:
  bool run(common::io_pool& pool, frontend::job_round& round);
  void open_node();
  /// Returns true once the node can open.
  result<bool> step(initial_import cluster);
  result<void> decide(const initial_import& cluster) const;
  result<void> import_all(initial_import& cluster, std::uint64_t time_ms) const;

  std::vector<imports::record> records_;
  runtime::node& node_;
  const storage::data_dir& directory_;
  std::string last_warning_;
  bool is_done_ = false;
  std::optional<frontend::job> job_; ///< last, so that it stops first
};

} // namespace muster
