#pragma once

#include <memory>

#include <rocksdb/db.h>

namespace muster::storage {

/// Use this instead of `DB::NewIterator`. Before version 8.5.3, RocksDB's own
/// iterator can forget a failed read, at the start of a file or beside a range
/// deletion. It then skips rows or shows their older values, with status OK.
/// This iterator stops at the first failed read, and keeps its status.
std::unique_ptr<rocksdb::Iterator>
new_checked_iterator(rocksdb::DB& db, const rocksdb::ReadOptions& options,
                     rocksdb::ColumnFamilyHandle* family = nullptr);

} // namespace muster::storage
