#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>

#include "actors/core/base/result.hpp"
#include "actors/core/raft/ports.hpp"

/// A checksum of a Raft group's tables, used to detect diverged replicas.
namespace muster::compare {

/// Equal on all members whose logs and tables agree at that position, because
/// no row is local to one member.
struct tables_checksum {
  raft::log_position at;
  std::uint64_t rows = 0;
  std::uint64_t bytes = 0; ///< of keys and values
  /// CRC-32C over all rows in their order: table, lengths, key, value.
  std::uint32_t checksum = 0;
  bool operator==(const tables_checksum&) const = default;
};

/// Computes the checksum of open tables incrementally. Not thread-safe.
class checksum_builder {
public:
  explicit checksum_builder(std::shared_ptr<raft::state_store::exporter> tables)
      : tables_(std::move(tables)), sum_{.at = tables_->position()} {}

  /// The checksum of the rows read so far.
  const tables_checksum& sum() const { return sum_; }

  /// Reads about `bytes_max` more bytes, and at least one row. Returns true
  /// when all rows have been read.
  result<bool> go_on(std::size_t bytes_max);

private:
  void add(table_id table, std::string_view key, std::string_view value);

  std::shared_ptr<raft::state_store::exporter> tables_;
  raft::state_store::place after_;
  tables_checksum sum_;
};

} // namespace muster::compare
