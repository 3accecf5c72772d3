#pragma once

#include <rocksdb/listener.h>

#include <cstdint>

namespace muster::storage {

/// The free space that deferrable work leaves for the log and for flushes.
inline constexpr std::uint64_t spare_room = std::uint64_t{4} << 20;

/// Makes a compaction fail immediately if the disk has no room for its output.
/// RocksDB would start it anyway and retry every second, filling the disk for
/// all other writers each time.
class compaction_room : public rocksdb::EventListener {
public:
  void OnCompactionBegin(rocksdb::DB* db,
                         const rocksdb::CompactionJobInfo& job) override;
  void OnCompactionCompleted(rocksdb::DB* db,
                             const rocksdb::CompactionJobInfo& job) override;

  /// Whether the calling thread is running a compaction that does not fit.
  static bool is_missing() noexcept;
};

} // namespace muster::storage
