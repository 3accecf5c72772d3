#include "storage/rocksdb/database.hpp"

#include <rocksdb/cache.h>
#include <rocksdb/env.h>
#include <rocksdb/filter_policy.h>
#include <rocksdb/listener.h>
#include <rocksdb/slice_transform.h>
#include <rocksdb/table.h>

#include "storage/descriptors/descriptor_reserve.hpp"
#include "storage/rocksdb/codec.hpp"
#include "storage/rocksdb/compaction_room.hpp"
#include "storage/rocksdb/sealing/resealer.hpp"
#include "storage/rocksdb/wal_check.hpp"
#include "storage/rocksdb/wal_file_system.hpp"

namespace muster::storage {
namespace {

constexpr std::uint64_t mib = 1 << 20;

/// Hears when the database stops taking writes. Getting it going again is left to
/// `engine::recover`: RocksDB's own attempts would cross it.
class stop_listener : public rocksdb::EventListener {
public:
  explicit stop_listener(const database_place& place)
    : notes_(place.notes), damage_(place.damage), name_(place.name),
      what_("write to " + place.directory.string()) {}

  void OnBackgroundError(rocksdb::BackgroundErrorReason reason,
                         rocksdb::Status* status) override {
    // Nothing was lost, but RocksDB would refuse all writes until a restart.
    if (damage_ != nullptr && status->IsCorruption()
        && reason == rocksdb::BackgroundErrorReason::kCompaction) {
      damage_->suspect(name_, failed(*status, "compact the database").error());
      *status = rocksdb::Status::OK();
    }
    if (!status->ok() && stops(reason, *status))
      notes_.stopped(name_, failed(*status, what_).error(), cure_for(reason));
  }

  void OnErrorRecoveryBegin(rocksdb::BackgroundErrorReason reason,
                            rocksdb::Status status,
                            bool* by_itself) override {
    if (stops(reason, status))
      *by_itself = false;
  }

private:
  /// A compaction that failed for want of room is repeated; writes go on.
  static bool stops(rocksdb::BackgroundErrorReason reason,
                    const rocksdb::Status& status) {
    return reason != rocksdb::BackgroundErrorReason::kCompaction
           || status.severity() > rocksdb::Status::Severity::kSoftError;
  }

  /// 7.8.3 takes its mark that the database is stopped away only if it recovers by
  /// itself. Resumed by hand, a database with that mark says that it has flushed
  /// what is in memory only, and writes table files under numbers that are taken.
  /// A flush without a write-ahead log is all that fails without the mark.
  static stop_notes::cure cure_for(rocksdb::BackgroundErrorReason reason) {
    using enum rocksdb::BackgroundErrorReason;
    return reason == kFlushNoWAL || reason == kManifestWriteNoWAL
               ? stop_notes::cure::resume
               : stop_notes::cure::opening;
  }

  stop_notes& notes_;
  damage_notes* damage_;
  stop_notes::database name_;
  std::string what_;
};

/// Options of the whole database.
rocksdb::DBOptions database_options(rocksdb::Env* environment,
                                    const engine_options& chosen,
                                    const database_place& place) {
  rocksdb::DBOptions options;
  options.env = environment;
  options.create_if_missing = !place.must_exist;
  options.create_missing_column_families = true;
  // One flush and one compaction at a time: two cores are shared with the
  // front-ends.
  options.max_background_jobs = 2;
  // Small pieces, so that a table file's sync does not stand before the log's.
  options.bytes_per_sync = mib;
  options.max_total_wal_size = 64 * mib;
  // wal_check has cut off what was never acknowledged; anything else that does
  // not parse is damage.
  options.wal_recovery_mode
    = rocksdb::WALRecoveryMode::kTolerateCorruptedTailRecords;
  if (chosen.data.read_only) {
    options.create_if_missing = false;
    options.create_missing_column_families = false;
    // The torn end is still there, and wal_check found no record after it.
    options.wal_recovery_mode = rocksdb::WALRecoveryMode::kPointInTimeRecovery;
  }
  // Bounds what open table files keep in memory.
  options.max_open_files = chosen.open_files_max;
  options.max_file_opening_threads = 1;
  options.max_manifest_file_size = 4 * mib;
  options.info_log_level = rocksdb::InfoLogLevel::WARN_LEVEL;
  options.keep_log_file_num = 2;
  options.max_log_file_size = mib;
  options.stats_dump_period_sec = 0;
  options.stats_persist_period_sec = 0;
  options.listeners = {std::make_shared<stop_listener>(place),
                       std::make_shared<compaction_room>()};
  options.max_bgerror_resume_count = 0;
  return options;
}

rocksdb::ColumnFamilyOptions
family_options(const std::shared_ptr<rocksdb::Cache>& cache) {
  rocksdb::BlockBasedTableOptions table;
  table.block_cache = cache;
  table.block_size = 8 << 10;
  table.format_version = 5;
  table.checksum = rocksdb::kXXH3;
  // Index and filter are charged to the cache: memory stays within its size.
  table.cache_index_and_filter_blocks = true;
  table.pin_l0_filter_and_index_blocks_in_cache = true;
  table.filter_policy.reset(rocksdb::NewBloomFilterPolicy(10));
  rocksdb::ColumnFamilyOptions options;
  options.table_factory.reset(rocksdb::NewBlockBasedTableFactory(table));
  options.level_compaction_dynamic_level_bytes = true;
  // Flushes come about once a second under full load; let compaction lag
  // behind for a while before writers are slowed down.
  options.level0_slowdown_writes_trigger = 30;
  options.level0_stop_writes_trigger = 50;
  return options;
}

/// Entries are written once, in order, read in order and soon deleted in
/// ranges: no filter, no compression.
rocksdb::ColumnFamilyOptions
log_options(const std::shared_ptr<rocksdb::Cache>& cache,
            std::size_t write_buffer) {
  auto options = family_options(cache);
  rocksdb::BlockBasedTableOptions table
    = *options.table_factory->GetOptions<rocksdb::BlockBasedTableOptions>();
  table.filter_policy.reset();
  options.table_factory.reset(rocksdb::NewBlockBasedTableFactory(table));
  options.write_buffer_size = write_buffer;
  options.max_write_buffer_number = 2;
  options.compression = rocksdb::kNoCompression;
  return options;
}

rocksdb::ColumnFamilyOptions
state_options(const std::shared_ptr<rocksdb::Cache>& cache,
              std::size_t write_buffer) {
  auto options = family_options(cache);
  options.write_buffer_size = write_buffer;
  options.max_write_buffer_number = 3;
  // A write that another node passed on asks first for rows that are not there.
  options.memtable_prefix_bloom_size_ratio = 0.01;
  options.memtable_whole_key_filtering = true;
  // An insert searches from the previous one in its partition and table. Before
  // RocksDB 9.2, a deleted range corrupts these hints unless its first key is
  // shorter than the prefix. That is why the logs cannot have them.
  options.memtable_insert_with_hint_prefix_extractor.reset(
      rocksdb::NewFixedPrefixTransform(codec::state_key_head));
  // What is rewritten often stays plain, what came to rest is compressed.
  options.compression_per_level
    = {rocksdb::kNoCompression, rocksdb::kLZ4Compression};
  return options;
}

/// Imports do not advance the sequence number. In RocksDB 7.8.3, a compaction
/// drops every imported row while a snapshot at number 0 exists. So a key that no
/// row has is deleted first, in memory only.
rocksdb::Status skip_sequence_zero(const database& tables) {
  if (tables.db().GetLatestSequenceNumber() != 0)
    return rocksdb::Status::OK();
  rocksdb::WriteOptions options;
  options.disableWAL = true;
  return tables.db().Delete(options, tables.state(), {});
}

result<void> correct_and_report(rocksdb::FileSystem& files,
                                const database_place& place) {
  const auto corrected = correct_flipped_bits(files, place.directory);
  MUSTER_TRY(corrected);
  for (const auto& path : *corrected)
    if (place.damage != nullptr)
      place.damage->record("a bit was flipped in " + path);
  return {};
}

} // namespace

std::unexpected<error> failed(const rocksdb::Status& status,
                              std::string_view what) {
  auto code = errc::internal;
  if (status.IsCorruption())
    code = errc::data_loss;
  else if (status.IsNoSpace()
           || status.ToString().find(no_space_text) != std::string::npos)
    code = errc::resource_exhausted;
  return fail(code, "cannot " + std::string(what) + ": " + status.ToString());
}

result<std::unique_ptr<database>>
database::open(const engine_options& options, const database_place& place) {
  const auto& directory = place.directory;
  std::unique_ptr<database> made{new database};
  if (options.environment)
    made->base_environment_ = options.environment();
  auto* base = made->base_environment_ ? made->base_environment_.get()
                                       : rocksdb::Env::Default();
  const auto files = std::make_shared<wal_file_system>(base->GetFileSystem());
  const bool read_only = options.data.read_only;
  if (!read_only)
    MUSTER_TRY(correct_and_report(*files, place));
  if (auto checked = check_wal_files(*files, directory, !read_only); !checked)
    return std::unexpected(checked.error());
  made->environment_ = rocksdb::NewCompositeEnv(files);

  rocksdb::LRUCacheOptions cache_options;
  cache_options.capacity = options.block_cache_bytes;
  cache_options.num_shard_bits = 2;
  const auto cache = rocksdb::NewLRUCache(cache_options);
  const auto write_buffer = options.write_buffer_bytes;
  auto of_log = log_options(cache, write_buffer);
  auto of_state = state_options(cache, write_buffer);
  made->keys_ = place.keys;
  made->stops_ = &place.notes;
  made->name_ = place.name;
  made->damage_ = place.damage;
  if (place.keys) {
    prepare_resealing(of_log, *place.keys, sealed_family::log);
    prepare_resealing(of_state, *place.keys, sealed_family::tables);
  }
  made->families_ = {
    {rocksdb::kDefaultColumnFamilyName, log_options(cache, write_buffer)},
    {"raft_log", of_log},
    {"raft_meta", log_options(cache, write_buffer)},
    {"state", of_state}};
  rocksdb::DB* db = nullptr;
  std::vector<rocksdb::ColumnFamilyHandle*> handles;
  const auto chosen = database_options(made->environment_.get(), options, place);
  const auto status =
      read_only ? rocksdb::DB::OpenForReadOnly(chosen, directory.string(),
                                               made->families_, &handles, &db)
                : rocksdb::DB::Open(chosen, directory.string(), made->families_,
                                    &handles, &db);
  if (!status.ok())
    return failed(status, "open " + directory.string());
  made->db_.reset(db);
  for (auto* handle : handles)
    made->handles_.push_back(made->own(handle));
  made->set_rows({std::move(made->handles_.back()), {}});
  made->handles_.pop_back();
  if (!read_only && place.name == stop_notes::database::tables)
    if (const auto skipped = skip_sequence_zero(*made); !skipped.ok())
      return failed(skipped, "open " + directory.string());
  MUSTER_TRY(made->finish_replacing(read_only));
  if (read_only)
    return made;

  made->import_directory_ = directory / "import";
  const descriptor_reserve at_hand;
  std::error_code ec;
  std::filesystem::remove_all(made->import_directory_, ec);
  std::filesystem::create_directory(made->import_directory_, ec);
  if (ec)
    return fail(errc::internal, "cannot create "
                                  + made->import_directory_.string() + ": "
                                  + ec.message());
  return made;
}

result<void> database::check_room(const engine_options& options,
                                  const std::filesystem::path& directory,
                                  std::uint64_t in_memory) {
  const auto environment
    = options.environment ? options.environment() : nullptr;
  auto* base = environment ? environment.get() : rocksdb::Env::Default();
  wal_file_system files{base->GetFileSystem()};
  std::vector<std::string> names;
  std::uint64_t needed = spare_room + in_memory;
  if (files.GetChildren(directory.string(), {}, &names, nullptr).ok())
    for (const auto& name : names) {
      std::uint64_t size = 0;
      if (wal_number(name)
          && files.GetFileSize((directory / name).string(), {}, &size, nullptr)
               .ok())
        needed += size;
    }
  std::uint64_t free = 0;
  if (!files.GetFreeSpace(directory.string(), {}, &free, nullptr).ok()
      || free >= needed)
    return {};
  return fail(errc::resource_exhausted,
              directory.string() + ": " + std::to_string(free / mib)
                + " MiB are free, " + std::to_string(needed / mib + 1)
                + " MiB are needed");
}

std::uint64_t database::bytes_in_memory() const {
  std::uint64_t bytes = 0;
  db_->GetIntProperty(rows()->handle.get(),
                      rocksdb::DB::Properties::kCurSizeAllMemTables, &bytes);
  return bytes;
}

family_handle database::own(rocksdb::ColumnFamilyHandle* handle) const {
  return {handle, [db = db_.get()](rocksdb::ColumnFamilyHandle* unused) {
            db->DestroyColumnFamilyHandle(unused).PermitUncheckedError();
          }};
}

family_handle database::handle_of(family which) const {
  return which == family::state ? rows()->handle
                                : handles_[std::to_underlying(which)];
}

void database::set_rows(state_rows rows) {
  rows_ = std::make_shared<const state_rows>(std::move(rows));
}

database::~database() {
  handles_.clear();
  rows_ = nullptr;
  // Flushes `state`, which is in no write-ahead log.
  if (db_)
    db_->Close().PermitUncheckedError();
}

} // namespace muster::storage
