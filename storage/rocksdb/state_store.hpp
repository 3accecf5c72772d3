#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>

#include "actors/core/raft/ports.hpp"
#include "actors/core/raft/quick_reader.hpp"
#include "storage/rocksdb/database.hpp"
#include "storage/rocksdb/row_cache.hpp"

namespace muster::storage {

/// Copies the newest active command set of all partitions to IDENTITY, where
/// every version looks before it opens the databases. Any thread.
class command_set_marker {
public:
  explicit command_set_marker(const data_dir& directory)
      : directory_(directory), set_(directory.owner().command_set) {}

  std::uint32_t get() const { return set_; }
  /// Call this before tables that need the set are written.
  result<void> raise(std::uint32_t set);

private:
  const data_dir& directory_;
  std::mutex mutex_;
  std::atomic<std::uint32_t> set_;
};

/// The tables of all groups in the column family `state`. Contract and threads:
/// ports.hpp. Borrows the database.
///
/// Nothing here passes the write-ahead log. A memory table is written to a file
/// as a whole and holds batches as a whole, so what a crash leaves is always
/// the effects of a batch with its applied position, or neither.
class state_store : public raft::state_store,
                    public raft::quick_reader,
                    public cluster::damage_sink {
public:
  /// Says whether the log store has given up a group, whose rows are then void.
  using given_up_check = std::function<result<bool>(partition_id)>;

  state_store(database& db, const data_dir& directory,
              std::size_t cached_bytes_max, damage_notes& damage,
              given_up_check is_given_up)
    : db_(db), marker_(directory), last_(cached_bytes_max), damage_(damage),
      is_given_up_(std::move(is_given_up)),
      partitions_(directory.owner().partitions) {}

  std::uint32_t active_command_set() const override { return marker_.get(); }
  result<raft::log_position> applied(partition_id group) override;
  std::unique_ptr<state_reader> reader(partition_id group) override;
  finding peek(partition_id group, table_id table, std::string_view key,
               std::string& value) const override;
  std::unique_ptr<batch> begin() override;
  result<void> flush() override;
  result<raft::snapshot_meta> imported(partition_id group) override;
  result<std::unique_ptr<exporter>> export_group(partition_id group) override;
  std::unique_ptr<importer> import_group(partition_id group) override;
  result<void> drop_group(partition_id group) override;

  /// After a write to files that failed: what is in memory goes to new ones, and
  /// changes are taken again. Errors as `raft::store_health::recover`.
  result<void> recover();

  // -- damage (state_repair.cpp) --

  void report_halted(partition_id group, const error& why) override;
  void report_fatal(const error& why) override;
  /// After corruption was reported: reads all rows, and notes which groups are
  /// unreadable. Writes go on.
  result<void> examine();
  enum class loss : std::uint8_t { none, unreadable_groups };
  /// Copies the readable groups to new files while writes wait, and deletes all
  /// other files. It does nothing if that would lose more than `allowed`.
  result<void> remove_damaged_files(loss allowed);

private:
  struct survey {
    cluster::partition_set readable;
    cluster::partition_set unreadable;
  };
  result<survey> survey_rows() const;
  /// Unreadable rows are replaced only when a leader has better ones. That is
  /// the sign that the damaged files are no longer the best copy.
  result<void> prepare_replacing(partition_id group);
  void replaced(partition_id group, bool is_dropped);

  database& db_;
  command_set_marker marker_;
  mutable row_cache last_;
  damage_notes& damage_;
  given_up_check is_given_up_;
  const std::uint32_t partitions_;
  std::mutex repairing_;
};

struct import_hooks {
  /// Called before the file is taken in.
  std::function<result<void>()> prepare;
  /// Called when the rows have changed.
  std::function<void()> taken_in;
  /// Called if the file was damaged on this node's disk.
  std::function<void(const error&)> damaged;
};

/// Collects rows in a table file that begins with the deletion of all the group
/// has, and takes it into the database in one step (RocksDB's file ingestion,
/// which is atomic and durable). The files' directory is emptied when the engine opens,
/// so an interrupted import leaves nothing.
std::unique_ptr<raft::state_store::importer>
make_importer(const database& db, command_set_marker& marker, partition_id group,
              import_hooks hooks);

} // namespace muster::storage
