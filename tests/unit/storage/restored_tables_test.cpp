#include <doctest/doctest.h>
#include <rocksdb/db.h>
#include <rocksdb/snapshot.h>

#include "storage/rocksdb/database.hpp"
#include "tests/unit/storage/node_disk.hpp"

namespace muster::storage {
namespace {

TEST_CASE("restored rows survive a compaction during the first read") {
  constexpr std::uint64_t partitions = 3;
  const raft::log_position position{term_id{2}, log_index{7}};
  const test::temporary_directory folder;
  engine_options options;
  options.data = {folder.path(), {node_id{1}, "test"}, {}, {}, {}};
  {
    const auto restored = engine::open(options).value();
    for (std::uint64_t n = 0; n < partitions; ++n) {
      const auto rows = restored->tables().import_group(partition_id{n});
      REQUIRE(rows->add(table_id::config, "key", "value").has_value());
      REQUIRE(rows->finish({position, {}}).has_value());
    }
  }
  {
    stop_notes notes;
    const auto tables =
        database::open(options, {.directory = folder.path() / "tables",
                                 .notes = notes,
                                 .name = stop_notes::database::tables})
            .value();
    const rocksdb::ManagedSnapshot reader{&tables->db()};
    rocksdb::CompactRangeOptions all;
    all.bottommost_level_compaction =
        rocksdb::BottommostLevelCompaction::kForce;
    REQUIRE(
        tables->db().CompactRange(all, tables->state(), nullptr, nullptr).ok());
  }
  const auto started = engine::open(options).value();
  for (std::uint64_t n = 0; n < partitions; ++n) {
    const partition_id partition{n};
    CHECK(started->tables().reader(partition)->get(table_id::config, "key")
          == "value");
    CHECK(started->tables().applied(partition).value() == position);
  }
}

} // namespace
} // namespace muster::storage
