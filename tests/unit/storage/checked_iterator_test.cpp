#include "storage/rocksdb/checked_iterator.hpp"

#include <filesystem>
#include <fstream>
#include <memory>
#include <string>
#include <vector>

#include <doctest/doctest.h>
#include <rocksdb/table.h>

#include "tests/unit/storage/node_disk.hpp"

/// A scan of damaged files returns the right rows or fails.
namespace muster::storage {
namespace {

namespace fs = std::filesystem;

constexpr int file_count = 30;
constexpr std::size_t value_bytes = 300;

std::string key_of(int row) {
  return std::to_string(1000 + row);
}

/// Each row has a block of its own, and most files are opened only on demand.
std::unique_ptr<rocksdb::DB> open_database(const fs::path& folder,
                                           bool read_only) {
  rocksdb::BlockBasedTableOptions table;
  table.block_size = value_bytes / 2;
  rocksdb::Options options;
  options.table_factory.reset(rocksdb::NewBlockBasedTableFactory(table));
  options.create_if_missing = true;
  options.disable_auto_compactions = true;
  options.compression = rocksdb::kNoCompression;
  options.max_open_files = 20;
  options.skip_stats_update_on_db_open = true;
  rocksdb::DB* db = nullptr;
  static_cast<void>(read_only
                        ? rocksdb::DB::OpenForReadOnly(options, folder, &db)
                        : rocksdb::DB::Open(options, folder, &db));
  return std::unique_ptr<rocksdb::DB>{db};
}

void write_file(rocksdb::DB& db, int first_row, int end_row, char filler) {
  for (int row = first_row; row < end_row; ++row)
    REQUIRE(db.Put({}, key_of(row), std::string(value_bytes, filler)).ok());
  REQUIRE(db.Flush({}).ok());
}

/// Makes one level of many files, and two newer files with range deletions.
void fill_database(rocksdb::DB& db) {
  for (int file = 0; file < file_count; ++file)
    write_file(db, 2 * file, 2 * file + 2, 'a');
  REQUIRE(db.CompactRange({}, nullptr, nullptr).ok());
  auto* family = db.DefaultColumnFamily();
  REQUIRE(db.DeleteRange({}, family, key_of(10), key_of(20)).ok());
  write_file(db, 4, 14, 'b');
  REQUIRE(db.DeleteRange({}, family, key_of(8), key_of(9)).ok());
  write_file(db, 2, 7, 'c');
}

struct scanned {
  std::vector<std::string> rows;
  bool has_failed = false;
};

scanned scan(rocksdb::DB& db, bool is_forward) {
  scanned found;
  const auto row = new_checked_iterator(db, {});
  for (is_forward ? row->SeekToFirst() : row->SeekToLast(); row->Valid();
       is_forward ? row->Next() : row->Prev())
    found.rows.push_back(row->key().ToString() + row->value()[0]);
  found.has_failed = !row->status().ok();
  return found;
}

void flip_bit(const fs::path& path, std::uintmax_t offset) {
  std::fstream file{path, std::ios::binary | std::ios::in | std::ios::out};
  const auto byte = file.seekg(static_cast<std::streamoff>(offset)).get();
  file.seekp(static_cast<std::streamoff>(offset))
      .put(static_cast<char>(byte ^ 1));
}

} // namespace

TEST_CASE("a scan never skips or outdates rows because a read has failed") {
  const test::temporary_directory folder;
  fill_database(*open_database(folder.path(), false));
  const std::vector sound{scan(*open_database(folder.path(), true), false),
                          scan(*open_database(folder.path(), true), true)};
  int failures = 0;
  for (const auto& file : fs::directory_iterator{folder.path()}) {
    if (file.path().extension() != ".sst")
      continue;
    // The last byte belongs to the footer, without which a file does not open.
    for (const auto offset :
         {std::uintmax_t{value_bytes / 2}, std::uintmax_t{value_bytes * 3 / 2},
          file.file_size() - 1}) {
      CAPTURE(file.path());
      CAPTURE(offset);
      flip_bit(file, offset);
      if (const auto db = open_database(folder.path(), true))
        for (const bool is_forward : {false, true}) {
          const auto found = scan(*db, is_forward);
          auto expected = sound[is_forward ? 1 : 0].rows;
          if (found.has_failed)
            expected.resize(found.rows.size());
          CHECK((found.rows == expected));
          failures += found.has_failed ? 1 : 0;
        }
      flip_bit(file, offset);
    }
  }
  CHECK(failures > 4 * file_count);
}

} // namespace muster::storage
