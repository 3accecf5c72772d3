#include "storage/rocksdb/checked_iterator.hpp"

#include <utility>

#include <rocksdb/io_status.h>

namespace muster::storage {

#ifdef MUSTER_ROCKSDB_FORGETS_READ_ERRORS

namespace {
namespace read_errors {

/// The status of the iterator that this thread is moving, or null.
thread_local rocksdb::Status* current = nullptr;

void record(const rocksdb::Status& status) {
  if (!status.ok() && current != nullptr && current->ok())
    *current = status;
}

class checked_iterator final : public rocksdb::Iterator {
public:
  checked_iterator(rocksdb::DB& db, const rocksdb::ReadOptions& options,
                   rocksdb::ColumnFamilyHandle* family) {
    watch([&] { rows_.reset(db.NewIterator(options, family)); });
  }

  void SeekToFirst() override {
    watch([this] { rows_->SeekToFirst(); });
  }
  void SeekToLast() override {
    watch([this] { rows_->SeekToLast(); });
  }
  void Seek(const rocksdb::Slice& target) override {
    watch([&] { rows_->Seek(target); });
  }
  void SeekForPrev(const rocksdb::Slice& target) override {
    watch([&] { rows_->SeekForPrev(target); });
  }
  void Next() override {
    watch([this] { rows_->Next(); });
  }
  void Prev() override {
    watch([this] { rows_->Prev(); });
  }

  bool Valid() const override { return failure_.ok() && rows_->Valid(); }
  rocksdb::Slice key() const override { return rows_->key(); }
  rocksdb::Slice value() const override { return rows_->value(); }
  rocksdb::Status status() const override {
    return failure_.ok() ? rows_->status() : failure_;
  }

private:
  template <class Step>
  void watch(const Step& step) {
    struct watching {
      rocksdb::Status* outer;
      ~watching() { current = outer; }
    };
    const watching until_return{std::exchange(current, &failure_)};
    step();
  }

  rocksdb::Status failure_;
  std::unique_ptr<rocksdb::Iterator> rows_;
};

} // namespace read_errors
} // namespace

// RocksDB's public interfaces do not reveal these errors. The linker therefore
// redirects the two functions through which they pass (see CMakeLists.txt).

rocksdb::IOStatus read_block(void* fetcher) asm("__real_" MUSTER_READ_BLOCK);
rocksdb::IOStatus watch_block(void* fetcher) asm("__wrap_" MUSTER_READ_BLOCK);

rocksdb::IOStatus watch_block(void* fetcher) {
  auto status = read_block(fetcher);
  read_errors::record(status);
  return status;
}

// Such an iterator takes the place of a table file that cannot be opened.
void* new_failed_iterator(const rocksdb::Status& status,
                          void* arena) asm("__real_" MUSTER_FAILED_ITERATOR);
void* watch_failed_iterator(const rocksdb::Status& status,
                            void* arena) asm("__wrap_" MUSTER_FAILED_ITERATOR);

void* watch_failed_iterator(const rocksdb::Status& status, void* arena) {
  read_errors::record(status);
  return new_failed_iterator(status, arena);
}

#endif

std::unique_ptr<rocksdb::Iterator>
new_checked_iterator(rocksdb::DB& db, const rocksdb::ReadOptions& options,
                     rocksdb::ColumnFamilyHandle* family) {
  if (family == nullptr)
    family = db.DefaultColumnFamily();
#ifdef MUSTER_ROCKSDB_FORGETS_READ_ERRORS
  return std::make_unique<read_errors::checked_iterator>(db, options, family);
#else
  return std::unique_ptr<rocksdb::Iterator>{db.NewIterator(options, family)};
#endif
}

} // namespace muster::storage
