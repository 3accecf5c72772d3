#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "actors/core/raft/snapshot_stream.hpp"

namespace muster::admin {

/// Snapshots of the tables for the backups in progress. The database cannot
/// free pinned data, so their number is limited, and the pins of an idle backup
/// expire.
///
/// One thread uses it and may block. It must be destroyed before the store.
class backup_pins {
public:
  static constexpr std::size_t backups_max = 4;
  static constexpr milliseconds idle_max{120'000};

  backup_pins(raft::state_store& tables, const clock& time)
      : tables_(tables), time_(time) {}

  /// Replaces that backup's pins. Returns the tables' positions in the order of
  /// `partitions`. An error changes nothing.
  result<std::vector<raft::log_position>>
  pin(std::uint64_t backup, std::span<const partition_id> partitions);

  /// These two restart the backup's idle timeout. They fail with `not_found` if
  /// it has no such pin.
  result<void> renew(std::uint64_t backup);
  /// Works like `raft::snapshot_source::part`.
  result<std::string> part(std::uint64_t backup, partition_id partition,
                           std::uint64_t number);

  /// Returns whether the backup had pins.
  bool release(std::uint64_t backup) { return backups_.erase(backup) != 0; }
  void expire();

private:
  struct pinned {
    std::map<partition_id, raft::snapshot_source> sources;
    steady_time used;
  };

  raft::state_store& tables_;
  const clock& time_;
  std::map<std::uint64_t, pinned> backups_;
};

} // namespace muster::admin
