#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <string>

#include "actors/core/cluster/damage.hpp"
#include "actors/core/raft/ports.hpp"
#include "actors/core/raft/store_health.hpp"
#include "storage/rocksdb/data_dir.hpp"

namespace rocksdb {
class Env;
} // namespace rocksdb

/// The node's database.
namespace muster::storage {

class resealer;
struct sealing_options;

/// Makes the environment (file system, threads) RocksDB works on. Tests hand in
/// one with faults (`storage/fault`); empty = the machine's own.
using environment_factory = std::function<std::shared_ptr<rocksdb::Env>()>;

struct engine_options {
  /// Directory and whose it has to be.
  data_dir_options data;
  /// Cache for blocks of table files, bytes.
  std::size_t block_cache_bytes = std::size_t{32} << 20;
  /// Memory of one write buffer, bytes; up to three of `state` and two of
  /// `raft_log` exist under load, none of them when idle.
  std::size_t write_buffer_bytes = std::size_t{32} << 20;
  environment_factory environment;
  /// Table files that each of the two databases keeps open.
  int open_files_max = 256;
  /// Null: values are stored as they are.
  std::shared_ptr<const sealing_options> sealing = {};
  /// Cache for the rows that were written last; the default holds the records
  /// of some ten thousand configs.
  std::size_t row_cache_bytes = std::size_t{16} << 20;
  /// Whether the cluster has other members, from which damaged data can be
  /// restored. Null means no. It is called by `open` and `inspect`.
  std::function<bool()> has_peers = {};
};

/// Two RocksDB databases per node, one for the log and one for the tables, so
/// that a change of the tables never waits for the log's sync. Column families:
///
///   raft_log   partition(8) index(8)      -> format, kind, term(8), payload
///   raft_meta  partition(8) part(1)       -> hard_state | snapshot_meta | floor
///   state      partition(8) table(1) key  -> value; table 255 = applied position
///
/// Numbers are big endian, so keys sort by partition, then position.
/// With `sealing`, each value of raft_log and state is sealed as a whole.
///
/// Owned by the node's main, which outlives everything that uses the stores.
/// Threads: see the ports; `engine` itself has no state of its own to race on.
/// Crash: raft_log and raft_meta go through the write-ahead log with one sync
/// per `append`; `state` does not, it falls back to the last flush as a whole
/// (effects and applied position together) and the log brings it forward.
/// Errors: what RocksDB reports is mapped to `errc` (corruption = `data_loss`,
/// no space = `resource_exhausted`, I/O = `internal`).
///
/// A database that stopped is brought back by `recover`. The tables' goes on
/// with new files and loses nothing it has in memory, so that readers, exports
/// and imports are not disturbed. The log's is closed and opened anew: what an
/// append that failed has left is known only to the disk.
class engine final : public raft::store_health,
                     public cluster::repairable_stores {
public:
  /// Opens or makes the database. Errors: those of `data_dir::open` and
  /// `seals::open`, and `data_loss` if the files do not fit together.
  static result<std::unique_ptr<engine>> open(const engine_options& options);

  /// Flushes what is not in files yet and closes. Idle afterwards.
  ~engine() override;
  engine(const engine&) = delete;
  engine& operator=(const engine&) = delete;

  raft::log_store& logs() noexcept;
  raft::state_store& tables() noexcept;
  const identity& owner() const noexcept;
  /// Its lock is held as long as the engine lives.
  const data_dir& directory() const noexcept;
  /// Null without `engine_options::sealing`.
  resealer* sealing() noexcept;

  std::optional<error> failure() const override;
  void when_stopped(listener told) override;
  result<void> recover() override;

  void when_damaged(std::function<void()> notify) override;
  std::map<partition_id, raft::log_position> prepare_log_repair() override;
  cluster::damage_state
  inspect(const cluster::compaction_limits& limits) override;
  result<void> delete_kept_copies() override;
  void set_damage_warning(std::string text) override;
  /// These two do not block, and any thread may call them.
  std::string damage_warning() const;
  /// What was noted so far. It may list partitions without a replica here.
  cluster::damage_state known_damage() const;

  /// Estimates the bytes that each table has in files, in the partitions below
  /// `partitions`. It may read from the disk. Any thread.
  std::map<table_id, std::uint64_t> table_sizes(std::uint64_t partitions) const;

private:
  struct parts;
  explicit engine(std::unique_ptr<parts> p);
  std::unique_ptr<parts> parts_;
};

} // namespace muster::storage
