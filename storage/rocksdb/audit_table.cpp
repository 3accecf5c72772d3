#include "storage/rocksdb/audit_table.hpp"

#include <algorithm>
#include <limits>
#include <map>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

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
constexpr auto end_of_ids = std::numeric_limits<std::uint64_t>::max();
constexpr std::size_t record_key_bytes = 9;
/// How many more records a step toward the size limit handles than were added.
constexpr std::size_t trim_rows = 10'000;

template <class Number>
std::string audit_key(char kind, Number number) {
  std::string out(1, kind);
  for (int shift = std::numeric_limits<Number>::digits - 8; shift >= 0;
       shift -= 8)
    out += static_cast<char>(number >> shift & 0xFF);
  return out;
}

std::uint64_t id_in(const rocksdb::Slice& key) {
  std::uint64_t id = 0;
  for (const char byte : std::string_view(key.data(), key.size()).substr(1))
    id = id << 8U | static_cast<unsigned char>(byte);
  return id;
}

std::uint64_t stored_bytes(std::string_view record) {
  return record_key_bytes + record.size();
}

/// An iterator over the IDs of one section, from `begin` on and below `end`.
class id_cursor {
public:
  id_cursor(rocksdb::DB& db, char prefix, std::uint64_t begin,
            std::uint64_t end)
      : begin_(audit_key(prefix, begin)), end_(audit_key(prefix, end)),
        lower_(begin_), upper_(end_) {
    rocksdb::ReadOptions options;
    options.iterate_lower_bound = &lower_;
    options.iterate_upper_bound = &upper_;
    options.fill_cache = false;
    at_ = new_checked_iterator(db, options);
  }
  id_cursor(const id_cursor&) = delete;
  id_cursor& operator=(const id_cursor&) = delete;

  rocksdb::Iterator* operator->() const { return at_.get(); }
  void seek_oldest() { at_->Seek(lower_); }
  void seek_newest() { at_->SeekForPrev(upper_); }
  std::uint64_t id() const { return id_in(at_->key()); }
  std::string_view value() const {
    return {at_->value().data(), at_->value().size()};
  }

private:
  std::string begin_;
  std::string end_;
  rocksdb::Slice lower_;
  rocksdb::Slice upper_;
  std::unique_ptr<rocksdb::Iterator> at_;
};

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

/// Returns the first ID after that millisecond.
std::uint64_t id_after(wall_time when) {
  return id_at(when) + per_ms;
}

bool parse(pb::AuditRecord& into, std::string_view bytes) {
  return into.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()));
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

audit_table::audit_table(std::filesystem::path directory,
                         std::uint64_t bytes_max)
    : directory_(std::move(directory)), bytes_max_(bytes_max) {}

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
  // An error may have lost the last writes.
  general_ = {general_.prefix};
  data_writes_ = {data_writes_.prefix};
  recent_.reset();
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
  highest_ = 0;
  const auto take = [this](const section&, std::uint64_t id, std::string_view) {
    highest_ = id;
    last_ = std::max(last_, id);
    return false;
  };
  return scan_backward(0, end_of_ids, true, take);
}

bool audit_table::has_id(std::uint64_t id) const {
  std::string value;
  return db_->Get({}, audit_key(general_.prefix, id), &value).ok()
         || db_->Get({}, audit_key(data_writes_.prefix, id), &value).ok();
}

/// IDs follow the recording order, which is nearly time order. If the clock was
/// set back a long way, they follow it and skip the IDs that exist.
std::uint64_t audit_table::next_id(std::uint64_t time_ms) {
  const auto now = time_ms * per_ms;
  auto id = last_ > now + max_clock_setback ? now : std::max(now, last_ + 1);
  while (id <= highest_ && has_id(id))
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
    const bool is_separate =
        separates_data_writes() && audit::is_data_write(one);
    auto& part = is_separate ? data_writes_ : general_;
    MUSTER_TRY(checked(batch.Put(audit_key(part.prefix, one.id()), value),
                       "write to"));
    part.first_id = std::min(part.first_id, one.id());
    if (one.id() < part.measured_before)
      part.bytes += stored_bytes(value);
    if (recent_)
      recent_->add(one.id(), is_separate);
    const auto [hour, is_new] = hours.try_emplace(hour_key(one.id()));
    if (is_new && db_->Get({}, hour->first, &value).ok())
      hour->second.ParseFromString(value);
    count_in(hour->second, one);
  }
  added_since_trim_ += records.size();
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

result<void> audit_table::delete_before(section& part, std::uint64_t end) {
  const auto begin_key = audit_key(part.prefix, std::uint64_t{0});
  const auto end_key = audit_key(part.prefix, end);
  // Drop whole files first. The range deletion hides the rest.
  const rocksdb::Slice from{begin_key};
  const rocksdb::Slice until{end_key};
  auto* family = db_->DefaultColumnFamily();
  MUSTER_TRY(
      checked(rocksdb::DeleteFilesInRange(db_.get(), family, &from, &until,
                                          /*include_end=*/false),
              "clean"));
  part.first_id = std::max(part.first_id, end);
  if (recent_)
    recent_->erase_before(end, &part == &data_writes_);
  return checked(db_->DeleteRange({}, family, from, until), "clean");
}

result<void> audit_table::forget_before(wall_time first) {
  MUSTER_TRY(open());
  const auto end = id_at(first) / per_hour * per_hour;
  for (auto* part : {&general_, &data_writes_}) {
    bool has_expired = false;
    const auto subtract = [&](const section&, std::uint64_t id,
                              std::string_view record) {
      has_expired = true;
      if (id >= part->measured_before)
        return false;
      part->bytes -= stored_bytes(record);
      return true;
    };
    MUSTER_TRY(scan_forward(*part, part->first_id, end, subtract));
    if (has_expired)
      MUSTER_TRY(delete_before(*part, end));
  }
  if (!has_hour_before(end))
    return {};
  return checked(db_->DeleteRange({}, db_->DefaultColumnFamily(), hour_key(0),
                                  hour_key(end)),
                 "clean");
}

result<void> audit_table::measure(section& part, std::size_t rows_max) {
  auto unmeasured_id = end_of_ids;
  std::size_t rows = 0;
  std::uint64_t bytes = 0;
  std::vector<std::pair<std::uint64_t, std::string>> misplaced;
  pb::AuditRecord parsed;
  const auto take = [&](const section&, std::uint64_t id,
                        std::string_view record) {
    if (++rows > rows_max) {
      unmeasured_id = id;
      return false;
    }
    if (&part == &general_ && parse(parsed, record)
        && audit::is_data_write(parsed))
      misplaced.emplace_back(id, record);
    else
      bytes += stored_bytes(record);
    return true;
  };
  MUSTER_TRY(scan_forward(part, part.measured_before, end_of_ids, take));
  if (!misplaced.empty()) {
    MUSTER_TRY(check_free_space(directory_));
    rocksdb::WriteBatch batch;
    for (const auto& [id, record] : misplaced) {
      MUSTER_TRY(checked(batch.Delete(audit_key(part.prefix, id)), "write to"));
      MUSTER_TRY(checked(batch.Put(audit_key(data_writes_.prefix, id), record),
                         "write to"));
      data_writes_.bytes += stored_bytes(record);
      data_writes_.first_id = std::min(data_writes_.first_id, id);
    }
    recent_.reset();
    MUSTER_TRY(checked(db_->Write({}, &batch), "write to"));
  }
  part.bytes += bytes;
  part.measured_before = unmeasured_id;
  return {};
}

result<std::uint64_t> audit_table::evict(section& part,
                                         std::uint64_t allowed_bytes,
                                         std::size_t rows_max) {
  if (part.bytes <= allowed_bytes)
    return 0;
  // Some headroom keeps the range deletions rare.
  const auto target_bytes = allowed_bytes - (allowed_bytes / 32);
  std::uint64_t rows = 0;
  std::uint64_t end = 0;
  const auto take = [&](const section&, std::uint64_t id,
                        std::string_view record) {
    part.bytes -= stored_bytes(record);
    end = id + 1;
    return ++rows < rows_max && part.bytes > target_bytes;
  };
  MUSTER_TRY(scan_forward(part, part.first_id, part.measured_before, take));
  if (rows == 0)
    part.bytes = 0;
  else
    MUSTER_TRY(delete_before(part, end));
  return rows;
}

result<audit::trim_step> audit_table::trim() {
  if (bytes_max_ == 0)
    return audit::trim_step{};
  MUSTER_TRY(open());
  const auto rows_max = trim_rows + std::exchange(added_since_trim_, 0);
  // Records move to the data writes, so those must be measured first.
  for (auto* part : {&data_writes_, &general_}) {
    MUSTER_TRY(measure(*part, rows_max));
    if (part->measured_before != end_of_ids)
      break;
  }
  const auto general_allowed = bytes_max_ - (bytes_max_ / 10);
  const auto administrative = evict(general_, general_allowed, rows_max);
  MUSTER_TRY(administrative);
  const auto data_allowed =
      bytes_max_ - std::min(general_.bytes, general_allowed);
  const auto data = evict(data_writes_, data_allowed, rows_max);
  MUSTER_TRY(data);
  return audit::trim_step{.deleted_data_writes = *data,
                          .deleted_administrative = *administrative,
                          .is_finished = general_.measured_before == end_of_ids
                                         && general_.bytes <= general_allowed
                                         && data_writes_.bytes <= data_allowed};
}

result<void> audit_table::scan_forward(const section& in, std::uint64_t begin,
                                       std::uint64_t end,
                                       const row_visitor& each) {
  if (begin >= end)
    return {};
  rocksdb::Status status;
  {
    id_cursor at(*db_, in.prefix, begin, end);
    for (at.seek_oldest(); at->Valid(); at->Next()) {
      ++rows_scanned_;
      if (!each(in, at.id(), at.value()))
        break;
    }
    status = at->status();
  }
  return checked(status, "read");
}

result<void> audit_table::scan_backward(std::uint64_t begin, std::uint64_t end,
                                        bool with_data_writes,
                                        const row_visitor& each) {
  rocksdb::Status status;
  {
    const auto open_section = [&](std::optional<id_cursor>& cursor,
                                  const section& part) {
      const auto from = std::max(begin, part.first_id);
      if (from < end)
        cursor.emplace(*db_, part.prefix, from, end).seek_newest();
    };
    std::optional<id_cursor> general;
    std::optional<id_cursor> data;
    open_section(general, general_);
    if (with_data_writes)
      open_section(data, data_writes_);
    const auto valid = [&status](std::optional<id_cursor>& cursor) {
      if (cursor && !(*cursor)->Valid() && status.ok())
        status = (*cursor)->status();
      return cursor && (*cursor)->Valid() ? &*cursor : nullptr;
    };
    while (true) {
      auto* newest = valid(general);
      auto* newest_data = valid(data);
      if (newest_data != nullptr
          && (newest == nullptr || newest_data->id() > newest->id()))
        newest = newest_data;
      if (newest == nullptr || !status.ok())
        break;
      ++rows_scanned_;
      if (!each(newest == newest_data ? data_writes_ : general_, newest->id(),
                newest->value()))
        break;
      (*newest)->Prev();
    }
  }
  return checked(status, "read");
}

result<void> audit_table::visit_records(
    wall_time first, wall_time last, bool with_data_writes,
    const std::function<bool(const pb::AuditRecord&)>& each) {
  MUSTER_TRY(open());
  pb::AuditRecord parsed;
  bool is_damaged = false;
  const auto take = [&](const section&, std::uint64_t,
                        std::string_view record) {
    is_damaged = !parse(parsed, record);
    return !is_damaged && each(parsed);
  };
  MUSTER_TRY(
      scan_backward(id_at(first), id_after(last), with_data_writes, take));
  if (is_damaged)
    return fail(errc::data_loss,
                "a record in " + directory_.string() + " is damaged");
  return {};
}

result<void>
audit_table::visit(wall_time first, wall_time last,
                   const std::function<bool(const pb::AuditRecord&)>& each) {
  return visit_records(first, last, true, each);
}

result<void> audit_table::visit_administrative(
    wall_time first, wall_time last,
    const std::function<bool(const pb::AuditRecord&)>& each) {
  return visit_records(first, last, false, each);
}

result<std::optional<audit::range_count>>
audit_table::count_range(const audit::record_range& range, std::size_t limit) {
  MUSTER_TRY(open());
  if (!recent_ || recent_->is_depleted()) {
    recent_audit_ids loaded;
    const auto take = [&](const section& part, std::uint64_t id,
                          std::string_view) {
      return loaded.add_older(id, &part == &data_writes_);
    };
    MUSTER_TRY(scan_backward(0, end_of_ids, true, take));
    recent_ = std::move(loaded);
  }
  const auto begin =
      std::max(id_at(range.first), range.after == 0 ? 0 : range.after + 1);
  return recent_->count(begin, id_after(range.last), limit);
}

result<std::optional<pb::AuditRecord>> audit_table::find(std::uint64_t id) {
  MUSTER_TRY(open());
  std::string value;
  auto status = db_->Get({}, audit_key(general_.prefix, id), &value);
  if (status.IsNotFound())
    status = db_->Get({}, audit_key(data_writes_.prefix, id), &value);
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
