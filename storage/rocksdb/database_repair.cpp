// The operations of `database` that remove damaged files.
#include <rocksdb/env.h>
#include <rocksdb/sst_file_writer.h>
#include <rocksdb/utilities/checkpoint.h>

#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "storage/descriptors/descriptor_reserve.hpp"
#include "storage/rocksdb/compaction_room.hpp"
#include "storage/rocksdb/database.hpp"

namespace muster::storage {
namespace {

/// While this file exists, the copy beside it is the truth.
constexpr const char* copy_marker = "COMPLETE";
constexpr std::uint64_t copy_file_bytes = std::uint64_t{64} << 20U;
constexpr int kept_copies_max = 8;

std::string copy_file(const std::filesystem::path& folder, int number) {
  return (folder / (std::to_string(number) + ".sst")).string();
}

rocksdb::Status sync_folder(rocksdb::Env& files,
                            const std::filesystem::path& folder) {
  std::unique_ptr<rocksdb::Directory> opened;
  const auto status = files.NewDirectory(folder.string(), &opened);
  return status.ok() ? opened->Fsync() : status;
}

/// A folder without its marker is ignored, so a failure costs only space.
void delete_copy(rocksdb::Env& files, const std::filesystem::path& folder) {
  std::vector<std::string> names;
  if (!files.GetChildren(folder.string(), &names).ok())
    return;
  for (const auto& name : names)
    files.DeleteFile((folder / name).string()).PermitUncheckedError();
  sync_folder(files, folder).PermitUncheckedError();
  files.DeleteDir(folder.string()).PermitUncheckedError();
}

rocksdb::Status write_copy(rocksdb::DB& db, const rocksdb::Options& options,
                           const std::filesystem::path& folder,
                           const database::row_source& rows) {
  std::unique_ptr<rocksdb::SstFileWriter> writer;
  int files = 0;
  const auto add = [&](const rocksdb::Slice& key, const rocksdb::Slice& value) {
    auto status = rocksdb::Status::OK();
    if (!writer) {
      writer = std::make_unique<rocksdb::SstFileWriter>(
          rocksdb::EnvOptions{db.GetDBOptions()}, options);
      status = writer->Open(copy_file(folder, files++));
    }
    if (status.ok())
      status = writer->Put(key, value);
    if (status.ok() && writer->FileSize() >= copy_file_bytes)
      status = std::exchange(writer, nullptr)->Finish();
    return status;
  };
  // This fails if files of an earlier attempt are left.
  auto status = db.GetEnv()->CreateDir(folder.string());
  if (status.ok())
    status = rows(add);
  if (status.ok() && writer)
    status = writer->Finish();
  if (status.ok())
    status = sync_folder(*db.GetEnv(), folder);
  return status.ok() ? sync_folder(*db.GetEnv(), db.GetName()) : status;
}

} // namespace

std::filesystem::path kept_copies_in(const std::filesystem::path& data) {
  return data / "damaged";
}

namespace {

/// Returns an unused path for a copy of the database in `directory`.
result<std::filesystem::path>
make_place_for_kept_copy(const std::filesystem::path& directory) {
  const auto folder = kept_copies_in(directory.parent_path());
  std::error_code failure;
  std::filesystem::create_directory(folder, failure);
  for (int number = 1; !failure && number <= kept_copies_max; ++number) {
    auto place =
        folder / (directory.filename().string() + "-" + std::to_string(number));
    if (!std::filesystem::exists(place, failure) && !failure)
      return place;
  }
  return fail(errc::resource_exhausted,
              "cannot keep another copy in " + folder.string() + ": "
                  + (failure ? failure.message() : "move the others away"));
}

} // namespace

result<void> database::set_aside(const engine_options& options,
                                 const std::filesystem::path& directory) {
  const auto place = make_place_for_kept_copy(directory);
  MUSTER_TRY(place);
  const auto environment =
      options.environment ? options.environment() : nullptr;
  auto* files = environment ? environment.get() : rocksdb::Env::Default();
  const auto status = files->RenameFile(directory.string(), place->string());
  if (!status.ok())
    return failed(status, "move " + directory.string() + " aside");
  return {};
}

std::unexpected<error> database::read_failed(const rocksdb::Status& status,
                                             std::string_view operation,
                                             partition_id group,
                                             const state_rows_ptr& from) const {
  auto why = failed(status, operation);
  if (damage_ != nullptr && status.IsCorruption() && from == rows())
    damage_->suspect(name_, why.error(), group);
  return why;
}

void database::clear_lost(partition_id group) {
  for (auto current = rows(); current->lost.contains(group);) {
    auto next = std::make_shared<state_rows>(*current);
    next->lost.erase(group);
    if (rows_.compare_exchange(current, std::move(next)))
      return;
  }
}

result<std::filesystem::path> database::keep_copy() const {
  const descriptor_reserve at_hand;
  auto place = make_place_for_kept_copy(db_->GetName());
  MUSTER_TRY(place);
  rocksdb::Checkpoint* created = nullptr;
  auto status = rocksdb::Checkpoint::Create(db_.get(), &created);
  const std::unique_ptr<rocksdb::Checkpoint> checkpoint{created};
  if (status.ok())
    status = checkpoint->CreateCheckpoint(place->string());
  if (!status.ok()) {
    release_copy(*place);
    return failed(status, "keep a copy of " + db_->GetName());
  }
  if (damage_ != nullptr)
    damage_->set_kept_in(place->parent_path().string());
  return place;
}

void database::release_copy(const std::filesystem::path& copy) const {
  if (!copy.empty() && !is_frozen_)
    delete_copy(*db_->GetEnv(), copy);
}

void database::pause_compactions(family which) const {
  const auto handle = handle_of(which);
  // Only saving the options can fail, and they are never read back.
  db_->SetOptions(handle.get(), {{"disable_auto_compactions", "true"}})
      .PermitUncheckedError();
}

result<void> database::check_room_for_copy(family which) const {
  const auto handle = handle_of(which);
  std::uint64_t in_files = 0;
  std::uint64_t in_memory = 0;
  db_->GetIntProperty(handle.get(), rocksdb::DB::Properties::kLiveSstFilesSize,
                      &in_files);
  db_->GetIntProperty(
      handle.get(), rocksdb::DB::Properties::kCurSizeAllMemTables, &in_memory);
  // Ingestion copies the files once more.
  const auto needed = spare_room + 2 * (in_files + in_memory);
  std::uint64_t free = 0;
  if (!db_->GetEnv()->GetFreeSpace(db_->GetName(), &free).ok()
      || free >= needed)
    return {};
  return fail(errc::resource_exhausted,
              "a copy of " + db_->GetName() + " needs "
                  + std::to_string((needed >> 20U) + 1) + " MiB of free space");
}

std::filesystem::path database::copy_folder(family which) const {
  return std::filesystem::path(db_->GetName())
         / ("copy-" + families_[std::to_underlying(which)].name);
}

result<void> database::replace(family which, const row_source& rows,
                               cluster::partition_set lost) {
  MUSTER_TRY(check_writable());
  const auto action = "replace the damaged files in " + db_->GetName();
  const auto folder = copy_folder(which);
  auto& files = *db_->GetEnv();
  delete_copy(files, folder);
  const rocksdb::Options options{db_->GetDBOptions(),
                                 families_[std::to_underlying(which)].options};
  auto status = write_copy(*db_, options, folder, rows);
  if (!status.ok()) {
    delete_copy(files, folder);
    return failed(status, action);
  }
  status = rocksdb::WriteStringToFile(&files, "",
                                      (folder / copy_marker).string(), true);
  if (status.ok())
    status = sync_folder(files, folder);
  if (status.ok())
    status = install_copy(which, std::move(lost));
  if (status.ok())
    return {};
  // The next `open` may install the copy, which would undo later writes.
  is_frozen_ = true;
  const auto why = failed(status, action);
  stops_->stopped(name_, why.error(), stop_notes::cure::opening);
  return why;
}

result<void> database::check_writable() const {
  if (!is_frozen_)
    return {};
  return fail(errc::failed_precondition,
              "the repair of " + db_->GetName() + " was interrupted");
}

/// It can be repeated after a crash at any point.
rocksdb::Status database::install_copy(family which,
                                       cluster::partition_set lost) {
  const auto folder = copy_folder(which);
  auto& files = *db_->GetEnv();
  std::vector<std::string> paths;
  auto status = rocksdb::Status::OK();
  while ((status = files.FileExists(
              copy_file(folder, static_cast<int>(paths.size()))))
             .ok())
    paths.push_back(copy_file(folder, static_cast<int>(paths.size())));
  if (!status.IsNotFound())
    return status;
  const auto& descriptor = families_[std::to_underlying(which)];
  rocksdb::ColumnFamilyHandle* created = nullptr;
  status = db_->DropColumnFamily(handle_of(which).get());
  if (status.ok())
    status =
        db_->CreateColumnFamily(descriptor.options, descriptor.name, &created);
  if (!status.ok())
    return status;
  auto handle = own(created);
  rocksdb::IngestExternalFileOptions options;
  options.write_global_seqno = false;
  options.verify_checksums_before_ingest = true;
  if (!paths.empty())
    status = db_->IngestExternalFile(created, paths, options);
  if (status.ok())
    status = files.DeleteFile((folder / copy_marker).string());
  if (status.ok())
    status = sync_folder(files, folder);
  if (!status.ok())
    return status;
  if (which == family::state)
    set_rows({std::move(handle), std::move(lost)});
  else
    handles_[std::to_underlying(which)] = std::move(handle);
  delete_copy(files, folder);
  return status;
}

result<void> database::finish_replacing(bool read_only) {
  for (const auto which :
       {family::raft_log, family::raft_meta, family::state}) {
    const auto folder = copy_folder(which);
    auto status = db_->GetEnv()->FileExists((folder / copy_marker).string());
    if (status.IsNotFound()) {
      if (!read_only && db_->GetEnv()->FileExists(folder.string()).ok())
        delete_copy(*db_->GetEnv(), folder);
      continue;
    }
    if (status.ok() && read_only)
      return fail(errc::failed_precondition,
                  "the repair of " + db_->GetName()
                      + " was interrupted; start its node once to finish it");
    if (status.ok())
      status = install_copy(which, {});
    if (!status.ok())
      return failed(status, "finish the repair of " + db_->GetName());
  }
  return {};
}

} // namespace muster::storage
