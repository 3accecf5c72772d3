// How long the pins of a backup last.
#include <doctest/doctest.h>

#include <array>

#include "protocols/apis/admin/backup_pins.hpp"
#include "storage/memory/memory_store.hpp"
#include "tests/harness/support/stepped_clock.hpp"

using namespace muster;
using admin::backup_pins;

TEST_CASE("backup pins: those that nobody uses expire and make room") {
  storage::memory_state_store tables;
  test::stepped_clock time;
  backup_pins pins(tables, time);
  const std::array one{partition_id{1}};
  for (std::uint64_t each = 0; each < backup_pins::backups_max; ++each)
    REQUIRE(pins.pin(each, one));

  time.pass(backup_pins::idle_max - milliseconds{1});
  pins.expire();
  CHECK_FALSE(pins.pin(99, one));
  CHECK(pins.renew(0));
  CHECK(pins.part(1, one[0], 0));
  CHECK(pins.pin(2, one));

  time.pass(milliseconds{1});
  pins.expire();
  for (const auto used : {0U, 1U, 2U})
    CHECK(pins.part(used, one[0], 0));
  CHECK_FALSE(pins.part(3, one[0], 0));
  CHECK(pins.pin(99, one));
}
