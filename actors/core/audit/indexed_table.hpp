#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>

#include "actors/core/audit/ports.hpp"

namespace muster::audit {

/// Whether the record is about an application's routine write: of a key or a
/// topic in a shard, or of an SDK's ephemeral instance or lock. All other
/// records, including every denial, are administrative.
bool is_data_write(const pb::AuditRecord& record) noexcept;

/// The records from the time `first` to `last` whose IDs exceed `after`.
struct record_range {
  wall_time first{};
  wall_time last = wall_time::max();
  std::uint64_t after = 0;
};

/// What a scan of a range would find, if it stopped after some records.
struct range_count {
  std::uint64_t records = 0;
  std::uint64_t oldest = 0; ///< the last counted ID, or 0
  std::uint64_t next = 0;   ///< the first ID that was not counted, or 0
};

/// What one step toward the size limit did.
struct trim_step {
  std::uint64_t deleted_data_writes = 0;
  std::uint64_t deleted_administrative = 0;
  bool is_finished = true;
};

/// A table that can count records without reading them, and limit its size.
/// Only one thread may use it at a time.
class indexed_table : public table {
public:
  /// Counts at most `limit` records, newest first. Returns nullopt if only a
  /// scan can tell.
  virtual result<std::optional<range_count>>
  count_range(const record_range& range, std::size_t limit) = 0;

  /// Whether data writes are stored apart, as they are under a size limit.
  virtual bool separates_data_writes() const = 0;
  /// Like `visit`, but skips the data writes that are stored apart.
  virtual result<void> visit_administrative(
      wall_time first, wall_time last,
      const std::function<bool(const pb::AuditRecord&)>& each) = 0;

  /// Does a limited amount of work toward the size limit. Call it after each
  /// `add`, and again until it is finished.
  virtual result<trim_step> trim() = 0;
};

} // namespace muster::audit
