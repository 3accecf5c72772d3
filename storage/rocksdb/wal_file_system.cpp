#include "storage/rocksdb/wal_file_system.hpp"

#include <string>
#include <utility>

#include "actors/core/base/text.hpp"
#include "storage/descriptors/descriptor_reserve.hpp"
#include "storage/rocksdb/compaction_room.hpp"

namespace muster::storage {
namespace {

using rocksdb::IODebugContext;
using rocksdb::IOOptions;
using rocksdb::IOStatus;
using rocksdb::Slice;

/// How far ahead is filled. A piece costs one slow sync (the length changes),
/// so it should last for dozens of records; an idle node keeps one on disk.
constexpr std::size_t piece = 1 << 20;

const std::string& zeros() {
  static const std::string bytes(piece, '\0');
  return bytes;
}

class wal_file : public rocksdb::FSWritableFileOwnerWrapper {
public:
  using FSWritableFileOwnerWrapper::FSWritableFileOwnerWrapper;

  IOStatus Append(const Slice& data, const IOOptions& options,
                  IODebugContext* context) override {
    auto status = target()->PositionedAppend(data, size_, options, context);
    if (!status.ok())
      return status;
    size_ += data.size();
    if (size_ <= filled_)
      return status;
    status = target()->PositionedAppend(zeros(), size_, options, context);
    if (status.ok())
      filled_ = size_ + piece;
    return status;
  }

  IOStatus Append(const Slice& data, const IOOptions& options,
                  const rocksdb::DataVerificationInfo&,
                  IODebugContext* context) override {
    return Append(data, options, context);
  }

  uint64_t GetFileSize(const IOOptions&, IODebugContext*) override {
    return size_;
  }

  /// The zeros are the preallocation.
  void PrepareWrite(size_t, size_t, const IOOptions&,
                    IODebugContext*) override {}

  IOStatus Close(const IOOptions& options, IODebugContext* context) override {
    const auto cut = target()->Truncate(size_, options, context);
    const auto closed = target()->Close(options, context);
    return cut.ok() ? closed : cut;
  }

private:
  std::uint64_t size_ = 0;
  /// The file has bytes up to here.
  std::uint64_t filled_ = 0;
};

/// What could not be written to one file RocksDB can write to the next. It takes
/// an error for one of the file, and goes on when it is told to, only if the
/// error says so; others end the database for good. So does a full disk: 7.8.3
/// has it go on, but never looks at full memtables again, and ends the process
/// at the next import.
IOStatus of_this_file(IOStatus status) {
  if (status.IsNoSpace())
    status = IOStatus::IOError(status.ToString());
  if (!status.ok())
    status.SetScope(IOStatus::IOErrorScope::kIOErrorScopeFile);
  return status;
}

/// A table file, or the list of them.
class table_file : public rocksdb::FSWritableFileOwnerWrapper {
public:
  using FSWritableFileOwnerWrapper::FSWritableFileOwnerWrapper;

  IOStatus Append(const Slice& data, const IOOptions& options,
                  IODebugContext* context) override {
    return of_this_file(target()->Append(data, options, context));
  }
  IOStatus Append(const Slice& data, const IOOptions& options,
                  const rocksdb::DataVerificationInfo& check,
                  IODebugContext* context) override {
    return of_this_file(target()->Append(data, options, check, context));
  }
  IOStatus Truncate(uint64_t size, const IOOptions& options,
                    IODebugContext* context) override {
    return of_this_file(target()->Truncate(size, options, context));
  }
  IOStatus Close(const IOOptions& options, IODebugContext* context) override {
    return of_this_file(target()->Close(options, context));
  }
  IOStatus Flush(const IOOptions& options, IODebugContext* context) override {
    return of_this_file(target()->Flush(options, context));
  }
  IOStatus Sync(const IOOptions& options, IODebugContext* context) override {
    return of_this_file(target()->Sync(options, context));
  }
  IOStatus Fsync(const IOOptions& options, IODebugContext* context) override {
    return of_this_file(target()->Fsync(options, context));
  }
  IOStatus RangeSync(uint64_t offset, uint64_t count, const IOOptions& options,
                     IODebugContext* context) override {
    return of_this_file(target()->RangeSync(offset, count, options, context));
  }
};

/// RocksDB's own log. 7.8.3 ends the process at the line after one that failed.
class lossy_file : public rocksdb::FSWritableFileOwnerWrapper {
public:
  using FSWritableFileOwnerWrapper::Append;
  using FSWritableFileOwnerWrapper::FSWritableFileOwnerWrapper;

  IOStatus Append(const Slice& data, const IOOptions& options,
                  IODebugContext* context) override {
    target()->Append(data, options, context).PermitUncheckedError();
    return IOStatus::OK();
  }
};

class lossy_files : public rocksdb::FileSystemWrapper {
public:
  lossy_files() : FileSystemWrapper(Default()) {}

  const char* Name() const override { return "muster_lossy_files"; }

  IOStatus NewWritableFile(const std::string& path,
                           const rocksdb::FileOptions& options,
                           std::unique_ptr<rocksdb::FSWritableFile>* file,
                           IODebugContext* context) override {
    auto status = target_->NewWritableFile(path, options, file, context);
    if (status.ok())
      *file = std::make_unique<lossy_file>(std::move(*file));
    return status;
  }
};

IOStatus reserved(auto open) {
  const descriptor_reserve at_hand;
  return open();
}

} // namespace

std::optional<std::uint64_t> wal_number(std::string_view path) {
  constexpr std::string_view end = ".log";
  if (!path.ends_with(end))
    return std::nullopt;
  path.remove_suffix(end.size());
  // All of it, if there is no slash.
  return parse_number<std::uint64_t>(path.substr(path.rfind('/') + 1));
}

rocksdb::IOStatus wal_file_system::NewWritableFile(
  const std::string& path, const rocksdb::FileOptions& options,
  std::unique_ptr<rocksdb::FSWritableFile>* file, IODebugContext* context) {
  if (compaction_room::is_missing())
    return of_this_file(IOStatus::NoSpace(path, "not enough space to compact"));
  auto status = reserved([&] {
    return target_->NewWritableFile(path, options, file, context);
  });
  if (!status.ok())
    return of_this_file(std::move(status));
  if (wal_number(path))
    *file = std::make_unique<wal_file>(std::move(*file));
  else
    *file = std::make_unique<table_file>(std::move(*file));
  return status;
}

IOStatus wal_file_system::ReopenWritableFile(
  const std::string& path, const rocksdb::FileOptions& options,
  std::unique_ptr<rocksdb::FSWritableFile>* file, IODebugContext* context) {
  return reserved(
    [&] { return target_->ReopenWritableFile(path, options, file, context); });
}

IOStatus wal_file_system::NewSequentialFile(
  const std::string& path, const rocksdb::FileOptions& options,
  std::unique_ptr<rocksdb::FSSequentialFile>* file, IODebugContext* context) {
  return reserved(
    [&] { return target_->NewSequentialFile(path, options, file, context); });
}

IOStatus wal_file_system::NewRandomAccessFile(
  const std::string& path, const rocksdb::FileOptions& options,
  std::unique_ptr<rocksdb::FSRandomAccessFile>* file,
  IODebugContext* context) {
  return reserved(
    [&] { return target_->NewRandomAccessFile(path, options, file, context); });
}

IOStatus wal_file_system::NewDirectory(
  const std::string& path, const IOOptions& options,
  std::unique_ptr<rocksdb::FSDirectory>* directory, IODebugContext* context) {
  return reserved(
    [&] { return target_->NewDirectory(path, options, directory, context); });
}

IOStatus wal_file_system::GetChildren(const std::string& path,
                                      const IOOptions& options,
                                      std::vector<std::string>* names,
                                      IODebugContext* context) {
  return reserved(
    [&] { return target_->GetChildren(path, options, names, context); });
}

IOStatus wal_file_system::NewLogger(const std::string& path,
                                    const IOOptions& options,
                                    std::shared_ptr<rocksdb::Logger>* log,
                                    IODebugContext* context) {
  // The base class opens it by `NewWritableFile`; a wrapper would pass it on.
  return reserved([&] {
    return lossy_files{}.FileSystem::NewLogger(path, options, log, context);
  });
}

IOStatus wal_file_system::LockFile(const std::string& path,
                                   const IOOptions& options,
                                   rocksdb::FileLock** lock,
                                   IODebugContext* context) {
  return reserved(
    [&] { return target_->LockFile(path, options, lock, context); });
}

} // namespace muster::storage
