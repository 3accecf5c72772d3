#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/core/model/state_view.hpp"

/// Builds indexes that older releases do not have, over rows that are already
/// stored. Each step reads a limited batch, so that no command takes long.
/// Pure, any thread.
namespace muster::model {

/// These limits decide what a step stores, so they are part of its command.
inline constexpr std::size_t index_batch_rows_max = 1'000;
inline constexpr std::size_t index_batch_bytes_max = 4U << 20U;

/// A table whose rows are indexed.
struct index_source {
  table_id table;
  /// Writes the index entries of a stored row.
  void (*add)(state_writer& state, std::string_view key, std::string_view row);
  /// Optional. For a row that cannot have entries, it returns a later key at
  /// which to continue.
  std::optional<std::string> (*skip)(std::string_view key) = nullptr;
};

/// The rows that one step has read.
class row_batch {
public:
  /// Reads rows from the key `from` on, until the batch is full. Returns the
  /// key at which to continue, or nullopt at the end of the table.
  std::optional<std::string> read(const state_reader& state,
                                  const index_source& source, std::string from);
  /// Returns the keys and values that were read since the last call. They still
  /// count toward the limits, as skipped rows do.
  std::vector<std::pair<std::string, std::string>> take() {
    return std::exchange(rows_, {});
  }

private:
  bool is_full() const {
    return count_ >= index_batch_rows_max || bytes_ >= index_batch_bytes_max;
  }

  std::vector<std::pair<std::string, std::string>> rows_;
  std::size_t count_ = 0;
  std::size_t bytes_ = 0;
};

/// A set of indexes that is inactive until the first `advance`. Only a command
/// that older releases never receive may call that, so that replicas of both
/// versions keep equal tables. While the indexes are active, every write to a
/// source must update them.
struct index_build {
  /// Has one row once the indexes are active: the position in `sources`, and
  /// the key at which the build continues.
  table_id cursor_table;
  std::span<const index_source> sources;

  /// Indexes the next batch. Returns whether the indexes are complete.
  bool advance(state_writer& state) const;
  bool is_active(const state_reader& state) const;
  bool is_complete(const state_reader& state) const;
};

} // namespace muster::model
