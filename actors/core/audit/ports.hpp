#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string_view>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/result.hpp"
#include "muster/audit.pb.h"

/// The audit log, which records changes and denied requests.
namespace muster::audit {

/// Append-only records on disk. Only one thread may use it at a time.
class table {
public:
  virtual ~table() = default;

  /// Assigns an ID to each record and stores all of them atomically. They
  /// survive a process crash immediately, and a machine crash only after
  /// `sync`.
  virtual result<void> add(std::span<pb::AuditRecord> records) = 0;
  virtual result<void> sync() = 0;
  /// Deletes whole hours only, so no record from `first` on is lost.
  virtual result<void> forget_before(wall_time first) = 0;

  /// Calls `each` with the records from `first` to `last`, newest first, until
  /// it returns false.
  virtual result<void>
  visit(wall_time first, wall_time last,
        const std::function<bool(const pb::AuditRecord&)>& each) = 0;
  virtual result<std::optional<pb::AuditRecord>> find(std::uint64_t id) = 0;
  /// Counts the records from the hour that contains `first` on.
  virtual result<pb::AuditCounts> count(wall_time first) = 0;
};

/// A file of text lines for other programs. For one thread at a time.
class line_sink {
public:
  virtual ~line_sink() = default;
  /// `lines` must end with a newline. An error leaves no partial line behind.
  virtual result<void> write(std::string_view lines) = 0;
};

/// Accepts records from the front ends and lets readers query them. Any thread.
class recorder {
public:
  virtual ~recorder() = default;

  /// Never blocks, and never reports a failure to the caller.
  virtual void add(pb::AuditRecord record) = 0;

  /// Calls `then` once, on a thread that may read files, when all earlier
  /// records are in the table. It passes an error if too many readers are
  /// waiting, the recorder was stopped, or there is no table.
  using reader = std::move_only_function<void(result<table*>)>;
  virtual void read(reader then) = 0;
};

} // namespace muster::audit
