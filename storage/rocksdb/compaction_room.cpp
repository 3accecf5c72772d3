#include "storage/rocksdb/compaction_room.hpp"

#include <rocksdb/db.h>
#include <rocksdb/env.h>

namespace muster::storage {

namespace {

/// RocksDB reports a compaction on the thread that then writes its files.
thread_local bool does_not_fit = false;

} // namespace

void compaction_room::OnCompactionBegin(rocksdb::DB* db,
                                        const rocksdb::CompactionJobInfo& job) {
  auto* files = db->GetEnv();
  std::uint64_t needed = spare_room;
  for (const auto& input : job.input_files) {
    std::uint64_t size = 0;
    if (files->GetFileSize(input, &size).ok())
      needed += size;
  }
  std::uint64_t free = 0;
  does_not_fit =
      files->GetFreeSpace(db->GetName(), &free).ok() && free < needed;
}

void compaction_room::OnCompactionCompleted(
    rocksdb::DB* /*db*/, const rocksdb::CompactionJobInfo& /*job*/) {
  does_not_fit = false;
}

bool compaction_room::is_missing() noexcept {
  return does_not_fit;
}

} // namespace muster::storage
