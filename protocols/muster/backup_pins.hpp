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

/// Tables that are kept as they were at one moment, for the back-ups that are
/// under way. The database cannot free what they show, so there are few of
/// them, and those of a back-up that is no longer heard of expire.
///
/// One thread, which may block. Goes before the store.
class backup_pins {
public:
  static constexpr std::size_t backups_max = 4;
  static constexpr milliseconds idle_max{120'000};

  backup_pins(raft::state_store& tables, const clock& time)
      : tables_(tables), time_(time) {}

  /// Takes the place of what that back-up had pinned. Gives the positions of
  /// the tables, in the order of `partitions`. An error changes nothing.
  result<std::vector<raft::log_position>>
  pin(std::uint64_t backup, std::span<const partition_id> partitions);

  /// These two start the back-up's time anew. `not_found`: it has no such pin.
  result<void> renew(std::uint64_t backup);
  /// As `raft::snapshot_source::part`.
  result<std::string> part(std::uint64_t backup, partition_id partition,
                           std::uint64_t number);

  /// Whether it had pins.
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
