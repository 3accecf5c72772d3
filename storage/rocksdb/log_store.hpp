#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <shared_mutex>
#include <unordered_map>

#include "actors/core/raft/ports.hpp"
#include "storage/log_rules.hpp"
#include "storage/rocksdb/database.hpp"

namespace muster::storage {

/// The logs of all groups in raft_log and raft_meta. Contract and threads:
/// ports.hpp. Owns the database, which `reopen` replaces.
///
/// Every write to these column families is synced, compactions too: at most one
/// record of the write-ahead log is ever not durable, which is what lets
/// wal_check.hpp tell a torn tail from damage.
class log_store : public raft::log_store {
public:
  using opener = std::function<result<std::unique_ptr<database>>()>;

  /// `notes` hears of writes that fail and outlives this; `open` opens the same
  /// directory anew.
  log_store(std::unique_ptr<database> db, stop_notes& notes, opener open)
    : db_(std::move(db)), notes_(notes), open_(std::move(open)) {}

  result<raft::stored_group> load(partition_id group) override;
  result<void> append(std::span<const raft::append_batch> batches) override;
  result<std::vector<raft::entry>> read(partition_id group, log_index from,
                                        log_index to,
                                        std::size_t bytes_max) override;
  result<void> compact(partition_id group,
                       const raft::snapshot_meta& meta) override;
  result<void> give_up(partition_id group,
                       const raft::log_position& floor) override;
  result<void> discard(partition_id group,
                       const raft::log_position& floor) override;
  result<void> begin_anew(partition_id group) override;

  /// Closes the database and opens what is on disk, which then has all that was
  /// acknowledged; else `data_loss`. After any error it stays closed, and calls
  /// are refused, until this succeeds.
  result<void> reopen();

  /// Moves all that is in write-ahead logs to table files, and calls `work`.
  /// Appends go on meanwhile; `reopen` waits.
  result<void>
  when_flushed(const std::function<result<void>(const database&)>& work);

private:
  using tails = std::unordered_map<partition_id, log_tail>;

  /// After a write that failed: what the disk has of these groups is the old or
  /// the new.
  void stop_locked(const error& why, const tails& in_doubt);
  result<void> check_acknowledged() const;

  result<raft::stored_group> load_locked(partition_id group);
  /// The group's part of raft_meta.
  result<raft::stored_group> load_meta(partition_id group) const;
  /// Writes durably; after a failure nothing more is written.
  result<void> write_locked(rocksdb::WriteBatch& what, partition_id group,
                            const char* purpose);
  /// The group's tail; read from disk at the first use.
  result<log_tail> tail_locked(partition_id group);
  /// Puts one batch into `out` and brings `tail` forward.
  /// Gives whether stored entries are replaced.
  result<bool> add_to(rocksdb::WriteBatch& out, const raft::append_batch& batch,
                      log_tail& tail, sealer& sealing);
  /// What `give_up` and `discard` write.
  result<void> forget_locked(partition_id group,
                             const raft::log_position& floor);
  result<term_id> term_at_locked(partition_id group, log_index index);
  std::unique_ptr<rocksdb::Iterator> iterate(const rocksdb::Slice* end) const;

  /// Held by all who use the database, alone by who replaces it. Comes before the
  /// others.
  mutable std::shared_mutex replacing_;
  std::unique_ptr<database> db_;
  stop_notes& notes_;
  opener open_;
  /// Held by who writes, before `mutex_`: after a write that failed, none may
  /// have been begun already. RocksDB does not take that well.
  std::mutex writing_;
  /// Guards what follows. Held during a write only if that write takes entries
  /// away, so that a reader never sees a tail that is no longer on disk.
  std::mutex mutex_;
  tails tails_;
  bool stopped_ = false;
};

} // namespace muster::storage
