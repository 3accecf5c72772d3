#include "storage/rocksdb/sealing/resealer.hpp"

#include <algorithm>
#include <filesystem>
#include <optional>
#include <set>
#include <utility>

#include <rocksdb/compaction_filter.h>
#include <rocksdb/env.h>
#include <rocksdb/table_properties.h>
#include <rocksdb/version.h>

#include "storage/rocksdb/log_store.hpp"
#include "storage/rocksdb/wal_file_system.hpp"

namespace muster::storage {
namespace {

constexpr std::chrono::milliseconds look_first{10};
constexpr std::chrono::milliseconds look_max{1000};
constexpr std::chrono::milliseconds retry_first = std::chrono::seconds(5);
constexpr std::chrono::milliseconds retry_max = std::chrono::hours(1);

/// A table file property: the key ID that all its values start with, or one of
/// two markers whose length differs from an ID's.
constexpr const char* sealed_with = "muster.sealed-with";
constexpr std::string_view no_values = "no values";
constexpr std::string_view several_keys = "several keys";

class id_collector final : public rocksdb::TablePropertiesCollector {
public:
  const char* Name() const override { return "muster_key_ids"; }

  rocksdb::Status AddUserKey(const rocksdb::Slice& /*key*/,
                             const rocksdb::Slice& value,
                             rocksdb::EntryType type,
                             rocksdb::SequenceNumber /*sequence*/,
                             std::uint64_t /*file_size*/) override {
    const auto id = view(value).substr(0, sealing_key::id_bytes);
    if (type == rocksdb::kEntryPut && id != found_)
      found_ = found_ == no_values ? id : several_keys;
    return rocksdb::Status::OK();
  }

  rocksdb::Status Finish(rocksdb::UserCollectedProperties* out) override {
    out->emplace(sealed_with, found_);
    return rocksdb::Status::OK();
  }

  rocksdb::UserCollectedProperties GetReadableProperties() const override {
    return {};
  }

private:
  std::string found_{no_values};
};

class id_collectors final : public rocksdb::TablePropertiesCollectorFactory {
public:
  const char* Name() const override { return "muster_key_ids"; }

  rocksdb::TablePropertiesCollector*
  CreateTablePropertiesCollector(Context /*context*/) override {
    return new id_collector;
  }
};

class reseal_filter final : public rocksdb::CompactionFilter {
public:
  reseal_filter(seals& keys, sealed_family family)
      : keys_(keys), newest_(keys.now()->keys.front().id()), in_(&keys, family),
        out_(&keys, family) {}

  const char* Name() const override { return "muster_reseal"; }

  /// Never removes a value. One that cannot be decrypted stays, so that its
  /// reader reports the error.
  bool Filter(int /*level*/, const rocksdb::Slice& key,
              const rocksdb::Slice& stored, std::string* resealed,
              bool* changed) const override {
    if (view(stored).starts_with(newest_))
      return false;
    if (const auto value = in_.open(view(key), view(stored))) {
      *resealed = out_.seal(view(key), *value);
      *changed = true;
      ++keys_.resealed;
    } else {
      ++keys_.unreadable;
    }
    return false;
  }

private:
  seals& keys_;
  const std::string newest_;
  mutable sealer in_, out_;
};

class reseal_filters final : public rocksdb::CompactionFilterFactory {
public:
  reseal_filters(seals& keys, sealed_family family)
      : keys_(keys), family_(family) {}

  const char* Name() const override { return "muster_reseal"; }

  std::unique_ptr<rocksdb::CompactionFilter> CreateCompactionFilter(
      const rocksdb::CompactionFilter::Context& context) override {
    if (!context.is_manual_compaction)
      return nullptr;
    return std::make_unique<reseal_filter>(keys_, family_);
  }

private:
  seals& keys_;
  const sealed_family family_;
};

/// Drives one column family toward files that contain only values of one key.
class file_sweep {
public:
  file_sweep(sealed_family family, std::string id, std::atomic<bool>& canceled)
      : is_log_(family == sealed_family::log), id_(std::move(id)),
        canceled_(canceled) {}

  bool is_done() const { return leftovers_ && leftovers_->empty(); }

  /// No value of another key may be in memory or in flight. One compaction may
  /// not be enough, because it keeps replaced rows that a reader can still see.
  result<void> step(const database& in) {
    const auto rows = in.rows();
    auto* family = is_log_ ? in.raft_log() : rows->handle.get();
    rocksdb::TablePropertiesCollection files;
    auto status = in.db().GetPropertiesOfAllTables(family, &files);
    const bool sealed = std::ranges::all_of(
        files, [this](const auto& file) { return is_sealed(*file.second); });
    if (status.ok())
      status = sealed ? look_for_leftovers(in.db()) : compact(in.db(), family);
    if (!status.ok())
      return failed(status, "re-encrypt " + in.db().GetName());
    return {};
  }

private:
  bool is_sealed(const rocksdb::TableProperties& file) const {
    const auto& said = file.user_collected_properties;
    const auto at = said.find(sealed_with);
    return at != said.end() && (at->second == id_ || at->second == no_values);
  }

  rocksdb::Status compact(rocksdb::DB& db,
                          rocksdb::ColumnFamilyHandle* family) {
    rocksdb::CompactRangeOptions options;
    options.exclusive_manual_compaction = false;
    options.bottommost_level_compaction =
        rocksdb::BottommostLevelCompaction::kForceOptimized;
    options.canceled = &canceled_;
    return db.CompactRange(options, family, nullptr, nullptr);
  }

  /// Replaced files stay until their last reader is done. Files created after
  /// the first check contain no old values.
  rocksdb::Status look_for_leftovers(rocksdb::DB& db) {
    std::vector<std::string> names;
    // This makes RocksDB purge files left by an earlier process now, instead of
    // hours later.
    auto status = db.DisableFileDeletions();
    if (status.ok())
#if ROCKSDB_MAJOR < 9
      status = db.EnableFileDeletions(/*force=*/false);
#else
      status = db.EnableFileDeletions();
#endif
    if (status.ok())
      status = db.GetEnv()->GetChildren(db.GetName(), &names);
    if (!status.ok())
      return status;
    std::uint64_t newest_wal = 0;
    for (const auto& name : names)
      newest_wal = std::max(newest_wal, wal_number(name).value_or(0));
    std::set<std::string> left;
    for (const auto& name : names) {
      const bool is_old_wal =
          is_log_ && wal_number(name).value_or(newest_wal) < newest_wal;
      if ((is_old_wal || name.ends_with(".sst"))
          && (!leftovers_ || leftovers_->contains(name)))
        left.insert(name);
    }
    std::vector<rocksdb::LiveFileMetaData> live;
    db.GetLiveFilesMetaData(&live);
    for (const auto& file : live)
      left.erase(std::filesystem::path(file.name).filename().string());
    leftovers_ = std::move(left);
    return status;
  }

  const bool is_log_;
  const std::string id_;
  std::atomic<bool>& canceled_;
  std::optional<std::set<std::string>> leftovers_;
};

} // namespace

void prepare_resealing(rocksdb::ColumnFamilyOptions& options, seals& keys,
                       sealed_family family) {
  options.table_properties_collector_factories.push_back(
      std::make_shared<id_collectors>());
  options.compaction_filter_factory =
      std::make_shared<reseal_filters>(keys, family);
}

resealer::resealer(const dependencies& with)
    : with_(with), thread_([this] { run(); }) {}

resealer::~resealer() {
  {
    const std::lock_guard lock{mutex_};
    stopping_ = true;
  }
  wake_.notify_all();
  thread_.join();
}

result<void> resealer::renew(const key_ring& ring) {
  const std::lock_guard lock{mutex_};
  MUSTER_TRY(with_.keys.add(with_.directory, ring));
  renewed_ = true;
  wake_.notify_all();
  return {};
}

void resealer::run() {
  for (auto retry = retry_first;;) {
    std::unique_lock lock{mutex_};
    wake_.wait(lock,
               [this] { return stopping_ || !with_.keys.now()->is_settled(); });
    if (stopping_)
      return;
    renewed_ = false;
    const auto newest = with_.keys.now()->keys.front();
    lock.unlock();
    auto done = sweep(sealed_family::log, newest.id());
    if (done)
      done = sweep(sealed_family::tables, newest.id());
    lock.lock();
    if (stopping_ || renewed_)
      continue;
    if (done)
      done = with_.keys.settle(with_.directory);
    if (done) {
      with_.options.on_finished(newest.name());
      retry = retry_first;
      continue;
    }
    lock.unlock();
    with_.options.on_finished(std::unexpected(done.error()));
    pause(retry);
    retry = std::min(2 * retry, retry_max);
  }
}

result<void> resealer::sweep(sealed_family family, const std::string& id) {
  const auto unreadable = with_.keys.unreadable.load();
  file_sweep files(family, id, stopping_);
  for (auto wait = look_first; !files.is_done();) {
    // Wait for earlier users: writes and imports may use an old key, and
    // exports hold old rows.
    with_.keys.turn();
    do {
      if (!pause(wait))
        return {};
      wait = std::min(2 * wait, look_max);
    } while (with_.keys.has_earlier_users());
    auto done = when_flushed(
        family, [&](const database& in) { return files.step(in); });
    MUSTER_TRY(done);
    if (with_.keys.unreadable != unreadable)
      return fail(errc::data_loss, broken_seal);
  }
  return {};
}

result<void> resealer::when_flushed(
    sealed_family family,
    const std::function<result<void>(const database&)>& work) const {
  if (const auto stopped = with_.notes.first())
    return std::unexpected(*stopped);
  if (family == sealed_family::log)
    return with_.logs.when_flushed(work);
  const auto status =
      with_.tables.db().Flush({}, with_.tables.rows()->handle.get());
  if (!status.ok())
    return failed(status, "flush the tables");
  return work(with_.tables);
}

bool resealer::pause(std::chrono::milliseconds time) {
  std::unique_lock lock{mutex_};
  return !wake_.wait_for(lock, time, [this] { return stopping_ || renewed_; });
}

} // namespace muster::storage
