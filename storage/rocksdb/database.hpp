#pragma once

#include <rocksdb/db.h>

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <shared_mutex>
#include <string_view>

#include "actors/core/base/atomic_ptr.hpp"
#include "storage/rocksdb/damage_notes.hpp"
#include "storage/rocksdb/engine.hpp"
#include "storage/rocksdb/sealing/seals.hpp"
#include "storage/rocksdb/stop_notes.hpp"

/// Inside of the folder: RocksDB with our options. Not for other folders.
namespace muster::storage {

/// What RocksDB said, in our words; `what` names the work that failed.
std::unexpected<error> failed(const rocksdb::Status& status,
                              std::string_view what);

inline rocksdb::Slice slice(std::string_view text) {
  return {text.data(), text.size()};
}
inline std::string_view view(const rocksdb::Slice& s) {
  return {s.data(), s.size()};
}

/// Where a database is and who hears that it stopped; `notes` outlives it.
struct database_place {
  std::filesystem::path directory;
  stop_notes& notes;
  stop_notes::database name;
  /// An empty directory is no new database but one that is lost.
  bool must_exist = false;
  /// Outlives the database; null: values are stored as they are.
  seals* keys = nullptr;
  /// Outlives the database; null: corruption in a compaction stops it.
  damage_notes* damage = nullptr;
};

/// The folder of a data directory in which damaged databases are kept.
std::filesystem::path kept_copies_in(const std::filesystem::path& data);

using family_handle = std::shared_ptr<rocksdb::ColumnFamilyHandle>;

/// The column family `state`. A repair replaces it, and a reader that holds the
/// previous one keeps seeing its rows.
struct state_rows {
  family_handle handle;
  /// A repair left out the rows of these groups, so their reads must fail.
  cluster::partition_set lost;
};
using state_rows_ptr = std::shared_ptr<const state_rows>;

/// The open database. Owns the environment, the cache and the handles; the
/// stores borrow it and go first.
class database {
public:
  enum class family : std::uint8_t { raft_log = 1, raft_meta = 2, state = 3 };

  static result<std::unique_ptr<database>>
  open(const engine_options& options, const database_place& place);
  ~database();
  database(const database&) = delete;
  database& operator=(const database&) = delete;

  rocksdb::DB& db() const { return *db_; }
  /// These three are valid until the next `replace`.
  rocksdb::ColumnFamilyHandle* raft_log() const { return handles_[1].get(); }
  rocksdb::ColumnFamilyHandle* raft_meta() const { return handles_[2].get(); }
  rocksdb::ColumnFamilyHandle* state() const { return rows()->handle.get(); }
  state_rows_ptr rows() const { return rows_.load(); }
  sealer log_sealer() const { return {keys_, sealed_family::log}; }
  sealer state_sealer() const { return {keys_, sealed_family::tables}; }
  /// Whether there is room for what has to be written before the database can go
  /// on: what stands in logs and in memory. Without it each attempt would fill
  /// the disk again.
  static result<void> check_room(const engine_options& options,
                                 const std::filesystem::path& directory,
                                 std::uint64_t in_memory);
  /// Of the tables, not written to files yet.
  std::uint64_t bytes_in_memory() const;
  /// Where files wait that are to be taken into the database.
  std::filesystem::path import_directory() const { return import_directory_; }

  // -- damage (database_repair.cpp) --

  /// Like `failed`, but also reports corruption in the rows that are current.
  std::unexpected<error> read_failed(const rocksdb::Status& status,
                                     std::string_view operation,
                                     partition_id group,
                                     const state_rows_ptr& from) const;
  /// Compactions would fail again and again, and finally stall all writes. They
  /// resume when the family is replaced.
  void pause_compactions(family which) const;
  /// Keeps the current files, as hard links, in `kept_copies_in`.
  result<std::filesystem::path> keep_copy() const;
  /// Call it after a failed repair, whose retries would pile up copies. It
  /// deletes the copy only if the database still has the original files.
  void release_copy(const std::filesystem::path& copy) const;
  /// Moves a database that is not open there.
  static result<void> set_aside(const engine_options& options,
                                const std::filesystem::path& directory);
  result<void> check_room_for_copy(family which) const;

  using row_sink = std::function<rocksdb::Status(const rocksdb::Slice& key,
                                                 const rocksdb::Slice& value)>;
  /// Passes rows to the sink, in the order of their keys.
  using row_source = std::function<rocksdb::Status(const row_sink&)>;
  /// Replaces a family, and so all its files, by one that has only these rows.
  /// The caller must exclude writes, and for the log's families also reads. If
  /// the database fails halfway, it stops, and the next `open` finishes the job.
  result<void> replace(family which, const row_source& rows,
                       cluster::partition_set lost = {});
  /// Fails after such a stop.
  result<void> check_writable() const;
  /// Whoever writes or flushes `state` holds this.
  std::shared_lock<std::shared_mutex> begin_write() const {
    return std::shared_lock{replacing_};
  }
  std::unique_lock<std::shared_mutex> exclude_writes() const {
    return std::unique_lock{replacing_};
  }
  /// Removes the group from `state_rows::lost`. Needs `begin_write`.
  void clear_lost(partition_id group);

private:
  database() = default;

  family_handle own(rocksdb::ColumnFamilyHandle* handle) const;
  family_handle handle_of(family which) const;
  void set_rows(state_rows rows);
  std::filesystem::path copy_folder(family which) const;
  rocksdb::Status install_copy(family which, cluster::partition_set lost);
  result<void> finish_replacing(bool read_only);

  stop_notes* stops_ = nullptr;
  stop_notes::database name_{};
  damage_notes* damage_ = nullptr;
  const seals* keys_ = nullptr;
  std::shared_ptr<rocksdb::Env> base_environment_;
  std::unique_ptr<rocksdb::Env> environment_;
  std::filesystem::path import_directory_;
  /// default (unused), raft_log, raft_meta, state.
  std::vector<rocksdb::ColumnFamilyDescriptor> families_;
  /// Of the first three.
  std::vector<family_handle> handles_;
  atomic_ptr<state_rows_ptr> rows_;
  mutable std::shared_mutex replacing_;
  std::atomic<bool> is_frozen_{false};
  std::unique_ptr<rocksdb::DB> db_;
};

} // namespace muster::storage
