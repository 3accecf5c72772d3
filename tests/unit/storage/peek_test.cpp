#include <doctest/doctest.h>

#include <string>

#include "actors/core/raft/quick_reader.hpp"
#include "tests/unit/storage/node_disk.hpp"

namespace muster::storage {

TEST_CASE("a peek is correct or reports that the result is unknown") {
  using finding = raft::quick_reader::finding;
  constexpr partition_id group{3};
  constexpr table_id table{130};
  node_disk disk;
  disk.open();
  std::string value;
  const auto peek = [&](std::string_view key) {
    return dynamic_cast<raft::quick_reader&>(disk.on().tables())
        .peek(group, table, key, value);
  };
  {
    const auto batch = disk.on().tables().begin();
    batch->of(group).put(table, "a", "0");
    batch->of(group).put(table, "b", "0");
    CHECK(peek("a") == finding::absent);
    REQUIRE(batch->commit());
    batch->of(group).put(table, "a", "1");
    batch->of(group).erase(table, "b");
    REQUIRE(batch->commit());
  }
  CHECK(peek("b") == finding::absent);
  CHECK(peek("a") == finding::there);
  CHECK(value == "1");

  REQUIRE(disk.on().tables().flush());
  disk.close();
  disk.open();
  CHECK(peek("a") == finding::not_at_hand);
  CHECK(disk.on().tables().reader(group)->get(table, "a") == "1");
  CHECK(peek("a") == finding::there);
  CHECK(value == "1");
  CHECK(peek("b") == finding::absent);
}

} // namespace muster::storage
