#include <rocksdb/env.h>
#include <rocksdb/sst_file_reader.h>
#include <rocksdb/sst_file_writer.h>

#include <atomic>
#include <functional>
#include <string>
#include <utility>

#include "actors/core/model/command_set.hpp"
#include "storage/rocksdb/codec.hpp"
#include "storage/rocksdb/state_store.hpp"

namespace muster::storage {
namespace {

constexpr std::string_view import_action = "import tables";

class file_importer : public raft::state_store::importer {
public:
  file_importer(const database& db, command_set_marker& marker, partition_id group,
                import_hooks hooks)
    : db_(db), marker_(marker), group_(group), hooks_(std::move(hooks)),
      values_(db.state_sealer()),
      // The defaults write through a mapping, where a full disk is a signal.
      writer_(rocksdb::EnvOptions{db.db().GetDBOptions()},
              db.db().GetOptions(db.rows()->handle.get())) {
    static std::atomic<std::uint64_t> number{0};
    path_ = (db.import_directory() / (std::to_string(++number) + ".sst"))
              .string();
  }

  ~file_importer() override {
    // Ingestion links or copies the file; this name is not needed any more.
    if (opened_)
      db_.db().GetEnv()->DeleteFile(path_).PermitUncheckedError();
  }

  result<void> add(table_id table, std::string_view key,
                   std::string_view value) override {
    if (auto ready = begin(); !ready)
      return ready;
    previous_.swap(key_);
    codec::state_key(key_, group_, table, key);
    if (key_ <= previous_)
      return fail(errc::invalid_argument, "imported rows are not in key order");
    if (table == model::active_set_table) {
      const auto set = model::read_active_set(value);
      if (!set)
        return std::unexpected(set.error());
      command_set_ = *set;
    }
    return checked(put(value));
  }

  result<void> finish(const raft::snapshot_meta& meta) override {
    if (auto ready = begin(); !ready)
      return ready;
    codec::state_key(key_, group_, codec::applied_table, codec::applied_row);
    auto status = put(codec::encode(meta.last));
    codec::state_key(key_, group_, codec::applied_table, codec::imported_row);
    if (status.ok())
      status = put(codec::encode(meta));
    if (status.ok())
      status = writer_.Finish();
    if (!status.ok())
      return failed(status, import_action);
    if (auto marked = marker_.raise(command_set_); !marked)
      return marked;
    // Checked separately, because the ingestion also reads the database's files.
    if (const auto sound = verify(); !sound) {
      if (sound.error().code == errc::data_loss)
        hooks_.damaged(sound.error());
      return sound;
    }
    MUSTER_TRY(hooks_.prepare());
    const auto writing = db_.begin_write();
    MUSTER_TRY(db_.check_writable());
    rocksdb::IngestExternalFileOptions options;
    options.move_files = true;
    options.failed_move_fall_back_to_copy = true;
    options.write_global_seqno = false;
    status = db_.db().IngestExternalFile(db_.state(), {path_}, options);
    if (!status.ok())
      return db_.read_failed(status, import_action, group_, db_.rows());
    hooks_.taken_in();
    return {};
  }

private:
  static result<void> checked(const rocksdb::Status& status) {
    if (!status.ok())
      return failed(status, import_action);
    return {};
  }

  result<void> verify() const {
    rocksdb::SstFileReader file{db_.db().GetOptions(db_.rows()->handle.get())};
    const auto opened = file.Open(path_);
    return checked(opened.ok() ? file.VerifyChecksum() : opened);
  }

  rocksdb::Status put(std::string_view value) {
    return writer_.Put(key_, slice(values_.seal(key_, value)));
  }

  /// Opens the file and deletes, as its first word, all the group has. The
  /// file's own rows are as new as this deletion and stay.
  result<void> begin() {
    if (opened_)
      return {};
    opened_ = true;
    auto status = writer_.Open(path_);
    if (status.ok())
      status = writer_.DeleteRange(codec::group_begin(group_),
                                   codec::group_end(group_));
    return checked(status);
  }

  const database& db_;
  command_set_marker& marker_;
  partition_id group_;
  import_hooks hooks_;
  sealer values_;
  rocksdb::SstFileWriter writer_;
  std::string path_;
  bool opened_ = false;
  std::uint32_t command_set_ = 0;
  std::string key_;
  std::string previous_;
};

} // namespace

std::unique_ptr<raft::state_store::importer>
make_importer(const database& db, command_set_marker& marker, partition_id group,
              import_hooks hooks) {
  return std::make_unique<file_importer>(db, marker, group, std::move(hooks));
}

} // namespace muster::storage
