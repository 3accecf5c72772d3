#include "storage/rocksdb/audit_table.hpp"

#include <algorithm>
#include <limits>
#include <map>
#include <string_view>
#include <system_error>
#include <utility>

#include <rocksdb/cache.h>
#include <rocksdb/convenience.h>
#include <rocksdb/env.h>
#include <rocksdb/table.h>
#include <rocksdb/write_batch.h>

#include "storage/descriptors/descriptor_reserve.hpp"
#include "storage/free_space.hpp"
#include "storage/rocksdb/checked_iterator.hpp"
#include "storage/rocksdb/compaction_room.hpp"
#include "storage/rocksdb/database.hpp"
#include "storage/rocksdb/wal_file_system.hpp"

namespace muster::storage {

namespace {

constexpr std::string_view format_key = "f";
constexpr std::string_view format_version = "1";
constexpr std::uint64_t per_ms = 1'000; ///< IDs per millisecond
constexpr std::uint64_t per_hour = per_ms * 3'600'000;
/// How far the clock can go back before IDs follow it.
constexpr std::uint64_t max_clock_setback = per_ms * 1'000;

template <class Number>
std::string audit_key(char kind, Number number) {
  std::string out(1, kind);
  for (int shift = std::numeric_limits<Number>::digits - 8; shift >= 0;
       shift -= 8)
    out += static_cast<char>(number >> shift & 0xFF);
  return out;
}

std::string record_key(std::uint64_t id) {
  return audit_key('r', id);
}

std::string hour_key(std::uint64_t id) {
  return audit_key('h', static_cast<std::uint32_t>(id / per_hour));
}

/// Returns the first ID for that time.
std::uint64_t id_at(wall_time when) {
  constexpr std::int64_t end_of_time = 253'402'300'799'999; // the year 9999
  const auto ms =
      std::clamp<std::int64_t>(when.time_since_epoch().count(), 0, end_of_time);
  return static_cast<std::uint64_t>(ms) * per_ms;
}

template <class Message>
bool parse(Message& into, const rocksdb::Iterator& at) {
  return into.ParseFromArray(at.value().data(),
                             static_cast<int>(at.value().size()));
}

void count_in(pb::AuditCounts& hour, const pb::AuditRecord& one) {
  const std::uint64_t n = std::max(1U, one.count());
  hour.set_all(hour.all() + n);
  const bool is_change = one.outcome() == pb::AuditRecord::DONE
                         && one.operation() != pb::AuditRecord::READ
                         && one.operation() != pb::AuditRecord::LOGIN;
  if (is_change && one.subject() == pb::AuditRecord::CONFIG)
    hour.set_config_changes(hour.config_changes() + n);
  if (is_change && one.subject() == pb::AuditRecord::ACCOUNTS)
    hour.set_account_changes(hour.account_changes() + n);
}

rocksdb::Options options_of(rocksdb::Env* environment) {
  constexpr std::size_t mib = 1 << 20;
  rocksdb::BlockBasedTableOptions table;
  table.block_cache = rocksdb::NewLRUCache(mib, 0);
  table.cache_index_and_filter_blocks = true;
  table.format_version = 5; // RocksDB 7 cannot read the default of RocksDB 9
  rocksdb::Options options;
  options.env = environment;
  options.create_if_missing = true;
  options.table_factory.reset(rocksdb::NewBlockBasedTableFactory(table));
  options.write_buffer_size = 4 * mib;
  // Keys only increase, so with the same compression on all levels, files are
  // moved down instead of rewritten.
  options.compression = rocksdb::kLZ4Compression;
  options.max_open_files = 20;
  options.max_file_opening_threads = 1;
  options.info_log_level = rocksdb::InfoLogLevel::WARN_LEVEL;
  options.keep_log_file_num = 2;
  options.max_log_file_size = mib;
  options.max_manifest_file_size = mib;
  options.stats_dump_period_sec = 0;
  options.stats_persist_period_sec = 0;
  options.wal_recovery_mode = rocksdb::WALRecoveryMode::kPointInTimeRecovery;
  options.listeners = {std::make_shared<compaction_room>()};
  // The database is reopened instead.
  options.max_bgerror_resume_count = 0;
  return options;
}

} // namespace

audit_table::audit_table(std::filesystem::path directory)
    : directory_(std::move(directory)) {}

audit_table::~audit_table() = default;

result<void> audit_table::checked(const rocksdb::Status& status,
                                  std::string_view subject) {
  if (status.ok())
    return {};
  db_.reset();
  return failed(status, std::string(subject) + " " + directory_.string());
}

result<void> audit_table::open() {
  if (db_)
    return {};
  if (!environment_) {
    const auto base = rocksdb::Env::Default()->GetFileSystem();
    environment_ =
        rocksdb::NewCompositeEnv(std::make_shared<wal_file_system>(base));
  }
  {
    const descriptor_reserve at_hand;
    std::error_code ec;
    std::filesystem::create_directories(directory_, ec);
    if (ec)
      return fail(errc::internal,
                  "cannot create " + directory_.string() + ": " + ec.message());
  }
  rocksdb::DB* db = nullptr;
  const auto status = rocksdb::DB::Open(options_of(environment_.get()),
                                        directory_.string(), &db);
  if (!status.ok())
    return failed(status, "open " + directory_.string());
  db_.reset(db);
  if (auto known = check_format(); !known) {
    db_.reset();
    return known;
  }
  return find_highest();
}

result<void> audit_table::check_format() {
  std::string found;
  const auto status = db_->Get({}, slice(format_key), &found);
  if (status.IsNotFound())
    return checked(db_->Put({}, slice(format_key), slice(format_version)),
                   "write to");
  if (!status.ok())
    return checked(status, "read");
  if (found != format_version)
    return fail(errc::failed_precondition,
                directory_.string() + " has format " + found
                    + ", but this version supports only "
                    + std::string(format_version));
  return {};
}

result<void> audit_table::find_highest() {
  auto at = new_checked_iterator(*db_, {});
  at->SeekToLast();
  highest_ = 0;
  pb::AuditRecord newest;
  if (at->Valid() && at->key().starts_with("r") && parse(newest, *at))
    highest_ = newest.id();
  last_ = std::max(last_, highest_);
  const auto status = at->status();
  at.reset();
  return checked(status, "read");
}

/// IDs follow the recording order, which is nearly time order. If the clock was
/// set back a long way, they follow it and skip the IDs that exist.
std::uint64_t audit_table::next_id(std::uint64_t time_ms) {
  const auto now = time_ms * per_ms;
  auto id = last_ > now + max_clock_setback ? now : std::max(now, last_ + 1);
  std::string there;
  while (id <= highest_ && db_->Get({}, record_key(id), &there).ok())
    ++id;
  last_ = id;
  highest_ = std::max(highest_, id);
  return id;
}

result<void> audit_table::add(std::span<pb::AuditRecord> records) {
  MUSTER_TRY(open());
  MUSTER_TRY(check_free_space(directory_));
  rocksdb::WriteBatch batch;
  std::map<std::string, pb::AuditCounts> hours;
  std::string value;
  for (auto& one : records) {
    one.set_id(next_id(one.time_ms()));
    one.SerializeToString(&value);
    MUSTER_TRY(checked(batch.Put(record_key(one.id()), value), "write to"));
    const auto [hour, is_new] = hours.try_emplace(hour_key(one.id()));
    if (is_new && db_->Get({}, hour->first, &value).ok())
      hour->second.ParseFromString(value);
    count_in(hour->second, one);
  }
  for (const auto& [key, counts] : hours)
    MUSTER_TRY(checked(batch.Put(key, counts.SerializeAsString()), "write to"));
  return checked(db_->Write({}, &batch), "write to");
}

result<void> audit_table::sync() {
  return db_ ? checked(db_->SyncWAL(), "sync") : result<void>{};
}

bool audit_table::has_hour_before(std::uint64_t id) const {
  const auto oldest = new_checked_iterator(*db_, {});
  oldest->Seek(hour_key(0));
  return oldest->Valid() && oldest->key().compare(hour_key(id)) < 0;
}

result<void> audit_table::forget_before(wall_time first) {
  MUSTER_TRY(open());
  const auto end = id_at(first) / per_hour * per_hour;
  const auto begin_key = record_key(0);
  const auto end_key = record_key(end);
  // Drop whole files first. The range deletion hides the rest.
  const rocksdb::Slice from{begin_key};
  const rocksdb::Slice until{end_key};
  auto* family = db_->DefaultColumnFamily();
  MUSTER_TRY(
      checked(rocksdb::DeleteFilesInRange(db_.get(), family, &from, &until,
                                          /*include_end=*/false),
              "clean"));
  if (!has_hour_before(end))
    return {};
  rocksdb::WriteBatch batch;
  auto status = batch.DeleteRange(begin_key, end_key);
  if (status.ok())
    status = batch.DeleteRange(hour_key(0), hour_key(end));
  if (status.ok())
    status = db_->Write({}, &batch);
  return checked(status, "clean");
}

result<void>
audit_table::visit(wall_time first, wall_time last,
                   const std::function<bool(const pb::AuditRecord&)>& each) {
  MUSTER_TRY(open());
  const auto begin = record_key(id_at(first));
  // Include all IDs of the last millisecond.
  const auto end = record_key(id_at(last) + (per_ms - 1));
  const rocksdb::Slice from{begin};
  rocksdb::ReadOptions options;
  options.iterate_lower_bound = &from;
  options.fill_cache = false;
  auto at = new_checked_iterator(*db_, options);
  pb::AuditRecord one;
  for (at->SeekForPrev(end); at->Valid(); at->Prev()) {
    if (!parse(one, *at))
      return fail(errc::data_loss,
                  "a record in " + directory_.string() + " is damaged");
    if (!each(one))
      break;
  }
  const auto status = at->status();
  at.reset();
  return checked(status, "read");
}

result<std::optional<pb::AuditRecord>> audit_table::find(std::uint64_t id) {
  MUSTER_TRY(open());
  std::string value;
  const auto status = db_->Get({}, record_key(id), &value);
  if (status.IsNotFound())
    return std::nullopt;
  MUSTER_TRY(checked(status, "read"));
  pb::AuditRecord out;
  if (!out.ParseFromString(value))
    return fail(errc::data_loss, "record " + std::to_string(id) + " in "
                                     + directory_.string() + " is damaged");
  return out;
}

result<pb::AuditCounts> audit_table::count(wall_time first) {
  MUSTER_TRY(open());
  pb::AuditCounts out;
  auto at = new_checked_iterator(*db_, {});
  pb::AuditCounts hour;
  for (at->Seek(hour_key(id_at(first)));
       at->Valid() && at->key().starts_with("h") && parse(hour, *at);
       at->Next()) {
    out.set_all(out.all() + hour.all());
    out.set_config_changes(out.config_changes() + hour.config_changes());
    out.set_account_changes(out.account_changes() + hour.account_changes());
  }
  const auto status = at->status();
  at.reset();
  MUSTER_TRY(checked(status, "read"));
  return out;
}

} // namespace muster::storage
