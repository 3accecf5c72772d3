#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <mutex>
#include <optional>
#include <string>

#include "actors/core/cluster/damage.hpp"
#include "storage/rocksdb/stop_notes.hpp"

namespace muster::storage {

/// Collects the damage that reads, compactions and replicas find, and notifies
/// a listener. It is thread-safe and calls nothing but the listener.
class damage_notes {
public:
  using database = stop_notes::database;

  enum class condition : std::uint8_t {
    sound,
    suspected, ///< an operation has found corruption
    damaged,   ///< the affected partitions are known
  };

  /// `group` is the partition that was read, if any. Whatever else is found
  /// until the database is sound again belongs to the same finding.
  void suspect(database which, const error& why,
               std::optional<partition_id> group = {});
  /// Records a finding that needs no further work on the files.
  void record(const std::string& cause);
  /// Reports a finding of an earlier process, without counting it.
  void resume(const std::string& cause);
  void halt(partition_id group, const error& why);
  void set_fatal(const error& why);

  condition of(database which) const;
  void set(database which, condition now);
  bool is_unreadable(partition_id group) const;
  void set_unreadable(cluster::partition_set groups);
  /// The group's rows were imported, or else dropped, which also ends a halt.
  void replaced(partition_id group, bool is_dropped);
  void set_kept_in(std::string folder);

  /// Fills in the members that these notes know.
  cluster::damage_state state() const;
  void listen(std::function<void()> notify);

private:
  void notify();

  mutable std::mutex mutex_;
  std::array<condition, 2> conditions_{};
  cluster::damage_state state_;
  /// Held during a call of `listener_`.
  std::mutex listener_mutex_;
  std::function<void()> listener_;
};

} // namespace muster::storage
