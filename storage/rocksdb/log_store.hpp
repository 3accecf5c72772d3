#pragma once

#include <chrono>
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
  log_store(std::unique_ptr<database> db, stop_notes& notes,
            damage_notes& damage, opener open)
    : db_(std::move(db)), notes_(notes), damage_(damage),
      open_(std::move(open)) {}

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

  /// What a group has stored, without its entries.
  result<raft::stored_group> describe(partition_id group);
  /// Whether the group's log ends before its floor.
  result<bool> is_below_floor(partition_id group);

  /// Copies what is readable of groups 0 to `partitions` to new files, and
  /// deletes all other files. A log with an unreadable entry is compacted up to
  /// its limit. If that does not help, it is cut off before the entry, and gets
  /// a floor that covers its former end. The store then stops, so that the
  /// replicas load their logs again. Fails with `data_loss`, losing nothing, if
  /// a term or vote is unreadable, or a cut is needed without `may_cut`.
  result<void> remove_damaged_files(std::uint32_t partitions,
                                    const cluster::compaction_limits& limits,
                                    bool may_cut);

private:
  using tails = std::unordered_map<partition_id, log_tail>;

  /// What is left of a group's log.
  struct remains {
    partition_id group;
    raft::stored_group stored;
    /// The end of the entries that are readable without a gap.
    raft::log_position readable;
    /// Set if entries are lost: the log did not go beyond this position.
    std::optional<raft::log_position> floor;
  };
  result<remains> find_remains(partition_id group);
  result<void> skip_applied(partition_id group, const raft::snapshot_meta& upto);
  raft::log_position former_end(const remains& log);
  result<void> raise_floor(const remains& log);
  result<void> copy_remains(const std::vector<remains>& logs);
  /// Reports the outcome of a read if it is corruption, and returns it.
  template <class T>
  result<T> watched(result<T> outcome);
  result<raft::stored_group> read_group_locked(partition_id group);
  result<std::vector<raft::entry>> read_entries(partition_id group,
                                                log_index from, log_index to,
                                                std::size_t bytes_max);

  /// After a write that failed: what the disk has of these groups is the old or
  /// the new.
  void stop_locked(const error& why, const tails& in_doubt);
  result<void> check_acknowledged() const;

  result<raft::stored_group> load_locked(partition_id group);
  /// The group's part of raft_meta.
  result<raft::stored_group> load_meta(partition_id group) const;
  rocksdb::Status check_files_exist();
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
  damage_notes& damage_;
  opener open_;
  /// Held by who writes, before `mutex_`: after a write that failed, none may
  /// have been begun already. RocksDB does not take that well.
  std::mutex writing_;
  /// When `check_files_exist` looks again. It is guarded by `writing_`.
  std::chrono::steady_clock::time_point files_trusted_until_;
  /// Guards what follows. Held during a write only if that write takes entries
  /// away, so that a reader never sees a tail that is no longer on disk.
  std::mutex mutex_;
  tails tails_;
  bool stopped_ = false;
};

} // namespace muster::storage
