#include "storage/rocksdb/state_store.hpp"

#include <rocksdb/snapshot.h>
#include <rocksdb/write_batch.h>

#include <optional>
#include <string>
#include <utility>

#include "actors/core/model/command_set.hpp"
#include "actors/core/model/memquorum/value_row.hpp"
#include "storage/overlay.hpp"
#include "storage/rocksdb/checked_iterator.hpp"
#include "storage/rocksdb/codec.hpp"

namespace muster::storage {
namespace {

std::string first_of_table(partition_id group, table_id table) {
  std::string key;
  codec::state_key(key, group, table, {});
  return key;
}

table_id next_table(table_id table) {
  return table_id{static_cast<std::uint8_t>(
    static_cast<std::uint8_t>(table) + 1)};
}

rocksdb::Status not_opened() {
  return rocksdb::Status::Corruption(broken_seal);
}

/// One group in the column family that is current now. Create it before taking
/// a snapshot, which must not be older than the family's rows.
class group_rows {
public:
  group_rows(const database& db, partition_id group)
    : db_(db), group_(group), rows_(db.rows()) {}

  /// RocksDB's `Get`, with the value opened.
  rocksdb::Status get(const rocksdb::ReadOptions& moment,
                      const std::string& key, std::string& value) const {
    if (is_lost())
      return awaits_rebuild();
    auto values = db_.state_sealer();
    auto status = db_.db().Get(moment, rows_->handle.get(), key, &value);
    if (!status.ok() || !values.is_on())
      return status;
    const auto opened = values.open(key, value);
    if (!opened)
      return not_opened();
    value = std::string(*opened);
    return status;
  }

  std::unique_ptr<rocksdb::Iterator>
  iterate(const rocksdb::ReadOptions& options) const {
    if (is_lost())
      return std::unique_ptr<rocksdb::Iterator>{
        rocksdb::NewErrorIterator(awaits_rebuild())};
    return new_checked_iterator(db_.db(), options, rows_->handle.get());
  }

  std::unexpected<error> failed(const rocksdb::Status& status,
                                std::string_view what) const {
    return db_.read_failed(status, what, group_, rows_);
  }

  [[noreturn]] void raise(const rocksdb::Status& status,
                          std::string_view what) const {
    throw state_error{failed(status, what).error()};
  }

private:
  bool is_lost() const { return rows_->lost.contains(group_); }
  static rocksdb::Status awaits_rebuild() {
    return rocksdb::Status::Corruption(
      "the partition was in a damaged file and is being rebuilt");
  }

  const database& db_;
  const partition_id group_;
  const state_rows_ptr rows_;
};

/// Rows of one group as of the reader's making.
class snapshot_reader : public state_reader {
public:
  snapshot_reader(const database& db, partition_id group)
    : db_(db), group_(group), rows_(db, group), snapshot_(&db.db()) {
    options_.snapshot = snapshot_.snapshot();
  }

  std::optional<std::string> get(table_id table,
                                 std::string_view key) const override {
    codec::state_key(key_, group_, table, key);
    std::string value;
    const auto status = rows_.get(options_, key_, value);
    if (status.IsNotFound())
      return std::nullopt;
    if (!status.ok())
      rows_.raise(status, "read the tables");
    return value;
  }

  void scan(table_id table, std::string_view from,
            const visitor& visit) const override {
    const auto end_key = first_of_table(group_, next_table(table));
    const rocksdb::Slice end = end_key;
    auto options = options_;
    options.iterate_upper_bound = &end;
    auto values = db_.state_sealer();
    const auto at = rows_.iterate(options);
    codec::state_key(key_, group_, table, from);
    for (at->Seek(key_); at->Valid(); at->Next()) {
      const auto key = view(at->key());
      const auto value = values.open(key, view(at->value()));
      if (!value)
        rows_.raise(not_opened(), "scan the tables");
      if (!visit(key.substr(codec::state_key_head), *value))
        return;
    }
    if (!at->status().ok())
      rows_.raise(at->status(), "scan the tables");
  }

private:
  const database& db_;
  partition_id group_;
  group_rows rows_;
  rocksdb::ManagedSnapshot snapshot_;
  rocksdb::ReadOptions options_;
  /// Kept for its memory.
  mutable std::string key_;
};

/// Whether changing a row of this table begins with reading it.
bool is_read_before_write(table_id table) {
  return table == table_id::config;
}

/// Whether other threads look for rows of this table among the last ones. Such
/// a row leaves them before it changes in the database: else one reader could
/// get the new value there, and a later one the old value here.
bool is_peeked_at(table_id table) {
  return table == model::memory::value_table;
}

/// The committed rows of one group, by the thread that changes them. No
/// snapshot: nobody else changes them meanwhile.
class committed_reader : public state_reader {
public:
  committed_reader(const database& db, row_cache& last, partition_id group)
    : db_(db), last_(last), group_(group) {}

  std::optional<std::string> get(table_id table,
                                 std::string_view key) const override {
    codec::state_key(key_, group_, table, key);
    const bool cached = is_read_before_write(table);
    if (cached)
      if (auto row = last_.find(key_))
        return row;
    std::string value;
    const group_rows rows{db_, group_};
    const auto status = rows.get({}, key_, value);
    if (status.IsNotFound())
      return std::nullopt;
    if (!status.ok())
      rows.raise(status, "read the tables");
    if (cached)
      last_.put(key_, value);
    return value;
  }

  void scan(table_id table, std::string_view from,
            const visitor& visit) const override {
    snapshot_reader{db_, group_}.scan(table, from, visit);
  }

private:
  const database& db_;
  row_cache& last_;
  const partition_id group_;
  /// Kept for its memory.
  mutable std::string key_;
};

class rocksdb_batch : public overlay_batch {
public:
  rocksdb_batch(const database& db, command_set_marker& marker, row_cache& last)
      : db_(db), marker_(marker), last_(last) {}

private:
  std::unique_ptr<state_reader> committed(partition_id group) override {
    return std::make_unique<committed_reader>(db_, last_, group);
  }

  /// In the order of keys, which the memory table likes.
  result<void> write(const all_changes& changed) override {
    if (auto done = mark_directory(changed); !done)
      return done;
    const auto writing = db_.begin_write();
    MUSTER_TRY(db_.check_writable());
    const auto rows = db_.rows();
    rocksdb::WriteBatch writes;
    auto values = db_.state_sealer();
    auto status = rocksdb::Status::OK();
    // An applied position would make a lost group look complete after a restart.
    for (const auto& [group, changes] : changed)
      if (status.ok() && !rows->lost.contains(group))
        status = add(writes, rows->handle.get(), group, changes, values);
    rocksdb::WriteOptions options;
    options.disableWAL = true;
    if (status.ok())
      status = db_.db().Write(options, &writes);
    if (!status.ok())
      return failed(status, "commit to the tables");
    for (const auto& [group, changes] : changed)
      if (!rows->lost.contains(group))
        remember(group, changes);
    return {};
  }

  result<void> mark_directory(const all_changes& changed) {
    for (const auto& [_, changes] : changed)
      for (const auto& [row, value] : changes.rows.rows()) {
        if (row.first != model::active_set_table || !value)
          continue;
        const auto set = model::read_active_set(*value);
        if (!set)
          return std::unexpected(set.error());
        if (auto done = marker_.raise(*set); !done)
          return done;
      }
    return {};
  }

  rocksdb::Status add(rocksdb::WriteBatch& writes,
                      rocksdb::ColumnFamilyHandle* family, partition_id group,
                      const group_changes& from, sealer& values) {
    const auto put = [&](std::string_view plain) {
      return writes.Put(family, key_, slice(values.seal(key_, plain)));
    };
    auto status = rocksdb::Status::OK();
    for (const auto& [row, value] : from.rows.rows()) {
      codec::state_key(key_, group, row.first, row.second);
      if (is_peeked_at(row.first))
        last_.erase(key_);
      status = value ? put(*value) : writes.Delete(family, key_);
      if (!status.ok())
        return status;
    }
    if (from.applied) {
      codec::state_key(key_, group, codec::applied_table, codec::applied_row);
      status = put(codec::encode(*from.applied));
    }
    return status;
  }

  void remember(partition_id group, const group_changes& from) {
    for (const auto& [row, value] : from.rows.rows()) {
      if (!is_read_before_write(row.first) && !is_peeked_at(row.first))
        continue;
      codec::state_key(key_, group, row.first, row.second);
      if (value)
        last_.put(key_, *value);
      else
        last_.erase(key_);
    }
  }

  const database& db_;
  command_set_marker& marker_;
  row_cache& last_;
  /// Kept for its memory.
  std::string key_;
};

result<raft::log_position> applied_at(const group_rows& rows,
                                      const rocksdb::ReadOptions& moment,
                                      partition_id group) {
  std::string key;
  std::string value;
  codec::state_key(key, group, codec::applied_table, codec::applied_row);
  const auto status = rows.get(moment, key, value);
  if (status.IsNotFound())
    return raft::log_position{};
  if (!status.ok())
    return rows.failed(status, "read the applied position");
  return codec::decode_position(value);
}

/// Position and rows are read under one snapshot of the database.
class snapshot_exporter : public raft::state_store::exporter {
public:
  snapshot_exporter(const database& db, partition_id group)
      : group_(group), values_(db.state_sealer()), rows_(db, group),
        snapshot_(&db.db()) {
    options_.snapshot = snapshot_.snapshot();
    options_.fill_cache = false;
  }

  result<void> open() {
    const auto at = applied_at(rows_, options_, group_);
    if (!at)
      return std::unexpected(at.error());
    position_ = *at;
    return {};
  }

  const raft::log_position& position() const override { return position_; }

  result<void> read(const raft::state_store::place& after,
                    const raft::state_store::row_visitor& visit) override {
    const auto end_key = first_of_table(group_, codec::applied_table);
    const rocksdb::Slice end = end_key;
    auto options = options_;
    options.iterate_upper_bound = &end;
    const auto at = rows_.iterate(options);
    std::string from;
    codec::state_key(from, group_, after.table, after.key);
    at->Seek(from);
    if (at->Valid() && view(at->key()) == from)
      at->Next();
    for (; at->Valid(); at->Next()) {
      const auto key = view(at->key());
      const auto table = table_id{
          static_cast<std::uint8_t>(key[codec::state_key_head - 1])};
      const auto value = values_.open(key, view(at->value()));
      if (!value)
        return rows_.failed(not_opened(), "export the tables");
      if (!visit(table, key.substr(codec::state_key_head), *value))
        return {};
    }
    if (!at->status().ok())
      return rows_.failed(at->status(), "export the tables");
    return {};
  }

private:
  const partition_id group_;
  sealer values_;
  group_rows rows_;
  rocksdb::ManagedSnapshot snapshot_;
  rocksdb::ReadOptions options_;
  raft::log_position position_;
};

} // namespace

result<void> command_set_marker::raise(std::uint32_t set) {
  const std::lock_guard lock{mutex_};
  if (set <= set_)
    return {};
  auto done = directory_.mark_command_set(set);
  if (done)
    set_ = set;
  return done;
}

result<raft::log_position> state_store::applied(partition_id group) {
  return applied_at({db_, group}, {}, group);
}

result<raft::snapshot_meta> state_store::imported(partition_id group) {
  std::string key;
  std::string value;
  codec::state_key(key, group, codec::applied_table, codec::imported_row);
  const group_rows rows{db_, group};
  const auto status = rows.get({}, key, value);
  if (status.IsNotFound())
    return raft::snapshot_meta{};
  if (!status.ok())
    return rows.failed(status, "read the imported position");
  return codec::decode_snapshot(value);
}

std::unique_ptr<state_reader> state_store::reader(partition_id group) {
  return std::make_unique<snapshot_reader>(db_, group);
}

state_store::finding state_store::peek(partition_id group, table_id table,
                                       std::string_view key,
                                       std::string& value) const {
  std::string row;
  codec::state_key(row, group, table, key);
  if (auto last = is_peeked_at(table) ? last_.find(row) : std::nullopt) {
    value = std::move(*last);
    return finding::there;
  }
  value.clear();
  rocksdb::ReadOptions in_memory;
  in_memory.read_tier = rocksdb::kBlockCacheTier;
  const auto status = group_rows{db_, group}.get(in_memory, row, value);
  if (status.IsNotFound())
    return finding::absent;
  // Of a file that is not open RocksDB says that it has the row, and no value.
  return status.ok() && !value.empty() ? finding::there : finding::not_at_hand;
}

std::unique_ptr<raft::state_store::batch>
state_store::begin() {
  return std::make_unique<rocksdb_batch>(db_, marker_, last_);
}

result<void> state_store::flush() {
  const auto writing = db_.begin_write();
  MUSTER_TRY(db_.check_writable());
  const auto status = db_.db().Flush({}, db_.state());
  if (!status.ok())
    return failed(status, "flush the tables");
  return {};
}

result<void> state_store::recover() {
  const auto writing = db_.begin_write();
  auto status = db_.db().Resume();
  const bool for_good
    = status.severity() >= rocksdb::Status::Severity::kFatalError;
  // It may say so without having written anything.
  if (status.ok())
    status = db_.db().Flush({}, db_.state());
  if (status.ok())
    return {};
  auto why = failed(status, "resume writing to the tables").error();
  if (for_good && why.code != errc::data_loss)
    why.code = errc::failed_precondition;
  return std::unexpected(std::move(why));
}

result<std::unique_ptr<raft::state_store::exporter>>
state_store::export_group(partition_id group) {
  auto made = std::make_unique<snapshot_exporter>(db_, group);
  if (const auto opened = made->open(); !opened)
    return std::unexpected(opened.error());
  return made;
}

std::unique_ptr<raft::state_store::importer>
state_store::import_group(partition_id group) {
  return make_importer(
    db_, marker_, group,
    {.prepare = [this, group] { return prepare_replacing(group); },
     .taken_in = [this, group] { replaced(group, false); },
     .damaged = [this](const error& why) { damage_.record(why.message); }});
}

result<void> state_store::drop_group(partition_id group) {
  MUSTER_TRY(prepare_replacing(group));
  const auto writing = db_.begin_write();
  MUSTER_TRY(db_.check_writable());
  rocksdb::WriteOptions options;
  options.disableWAL = true;
  // The positions are rows of the group, too. The insert hints need a first key
  // without a table (`state_options`).
  const auto status =
      db_.db().DeleteRange(options, db_.state(), codec::group_begin(group),
                           codec::group_end(group));
  if (!status.ok())
    return failed(status, "delete a partition's tables");
  replaced(group, true);
  return {};
}

} // namespace muster::storage
