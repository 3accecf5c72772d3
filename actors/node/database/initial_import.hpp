#pragma once

#include <cstddef>
#include <cstdint>
#include <stop_token>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/model/import/records.hpp"
#include "actors/core/raft/ports.hpp"

namespace muster {

namespace common {
class io_pool;
} // namespace common
namespace runtime {
class node;
} // namespace runtime

/// Whether this data directory has never been used. Call it before the node
/// starts.
bool is_first_start(raft::log_store& logs, raft::state_store& tables);

/// The steps of an import that a new cluster performs once, from an SQL
/// database or from the seed directory. Its progress is kept in markers, which
/// are write-once rows of partition 0, so any node can continue after a
/// failure.
///
/// Use it on a thread that can block. Calls return early when `stop` is
/// requested.
class initial_import {
public:
  struct dependencies {
    runtime::node& node;
    common::io_pool& pool;
    std::stop_token stop;
    std::string_view source; ///< starts each log line
    /// Once this marker exists, no more records are proposed.
    const char* done_marker = nullptr;
  };

  explicit initial_import(dependencies with);

  /// Returns the marker's value as this node knows it, or "".
  std::string marker(std::string_view name) const;
  /// Succeeds without a change if the marker exists.
  result<void> set_marker(const char* name, const std::string& value) const;

  result<bool> has_configs() const;
  /// Whether there are no configs, namespaces or accounts.
  result<bool> is_empty() const;

  /// Waits until this node shows every acknowledged write, and returns the
  /// position of each partition.
  result<std::vector<log_index>> catch_up() const;

  /// Records are proposed in batches.
  result<void> add(imports::record row);
  /// Proposes the last batch, and then catches up.
  result<std::vector<log_index>> finish();

private:
  result<void> flush();

  dependencies with_;
  pb::ImportBatch batch_;
  std::size_t bytes_ = 0;
  std::uint64_t read_ = 0;
  std::uint64_t skipped_ = 0;
};

} // namespace muster
