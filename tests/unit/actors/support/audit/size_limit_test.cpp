#include <doctest/doctest.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <random>
#include <span>
#include <string>
#include <vector>

#include "actors/core/audit/search.hpp"
#include "storage/rocksdb/audit_table.hpp"
#include "tests/harness/support/memory_audit.hpp"
#include "tests/harness/support/temporary_directory.hpp"
#include "tests/unit/actors/support/audit/records.hpp"

using namespace muster;
using namespace muster::test;
using std::chrono::hours;
using storage::audit_table;

namespace {

constexpr wall_time start{milliseconds{1'790'000'000'000}};
constexpr std::uint64_t limit_bytes = 100'000;

pb::AuditRecord data_write() {
  auto record = change_of("memquorum:users:ann");
  record.set_request("POST /api/v1/memory/set");
  record.set_subject(pb::AuditRecord::OTHER);
  return record;
}

void add_copies(audit_table& table, pb::AuditRecord record, std::size_t count,
                wall_time when = start) {
  record.set_time_ms(to_unix_ms(when));
  std::vector records(count, record);
  REQUIRE(table.add(records));
}

/// Returns the sum of the steps.
audit::trim_step trim_fully(audit_table& table) {
  audit::trim_step sum{.is_finished = false};
  for (int steps = 0; !sum.is_finished; ++steps) {
    REQUIRE(steps < 100);
    const auto step = table.trim().value();
    sum.deleted_data_writes += step.deleted_data_writes;
    sum.deleted_administrative += step.deleted_administrative;
    sum.is_finished = step.is_finished;
  }
  return sum;
}

std::vector<pb::AuditRecord> oldest_first(audit_table& table) {
  std::vector<pb::AuditRecord> records;
  REQUIRE(table.visit({}, wall_time::max(), [&](const auto& record) {
    records.push_back(record);
    return true;
  }));
  return {records.rbegin(), records.rend()};
}

std::uint64_t bytes_in(audit_table& table) {
  constexpr std::uint64_t key_bytes = 9;
  std::uint64_t bytes = 0;
  for (const auto& record : oldest_first(table))
    bytes += key_bytes + record.ByteSizeLong();
  return bytes;
}

std::uint64_t matches(audit_table& table, const std::string& resource) {
  return audit::search(table, {.resource = resource}).value().total;
}

std::vector<std::uint64_t> outcome_of(audit::table& table,
                                      const audit::question& query,
                                      std::uint64_t after) {
  std::vector<std::uint64_t> numbers;
  const auto take = [&](const auto& record) { numbers.push_back(record.id()); };
  const auto summary = audit::scan(table, query, after, take).value();
  numbers.insert(numbers.end(), {summary.total, summary.oldest_match,
                                 summary.stopped_at.value_or(0)});
  return numbers;
}

} // namespace

TEST_CASE("audit table: the newest page costs the same at ten times the log") {
  const temporary_directory place;
  audit_table table(place.path());
  const auto rows_for_page = [&](std::uint64_t total) {
    const auto before = table.rows_scanned();
    const auto page = audit::search(table, {}).value();
    CHECK(page.total == total);
    CHECK(page.records.size() == 20);
    return table.rows_scanned() - before;
  };
  add_copies(table, change_of("a"), 1'000);
  rows_for_page(1'000); // loads the IDs
  CHECK(rows_for_page(1'000) == 20);
  add_copies(table, change_of("a"), 9'000);
  CHECK(rows_for_page(10'000) == 20);
}

TEST_CASE("audit table: counted totals equal those of a scan") {
  const temporary_directory place;
  audit_table table(place.path(), limit_bytes / 5);
  std::mt19937 dice(1); // NOLINT(cert-msc32-c,cert-msc51-cpp)
  // The clock goes back as often as forward.
  const auto any_time = [&] { return start + hours(dice() % 6); };
  for (int round = 0; round < 200; ++round) {
    CAPTURE(round);
    add_copies(table, dice() % 2 == 0 ? data_write() : change_of("a"),
               1 + (dice() % 20), any_time() + milliseconds(round * 2'000));
    trim_fully(table);
    if (dice() % 20 == 0)
      REQUIRE(table.forget_before(any_time()));
    REQUIRE(bytes_in(table) <= limit_bytes / 5);
    auto records = oldest_first(table);
    memory_audit scanned;
    REQUIRE(scanned.add(std::span(records)));
    const audit::question query{.first = any_time() - hours(2),
                                .last = any_time() + hours(1) - milliseconds(1),
                                .skipped = dice() % 30,
                                .size = dice() % 10,
                                .seen_max = 1 + (dice() % 150)};
    const auto after = records.empty() || dice() % 2 == 0
                           ? 0
                           : records[dice() % records.size()].id();
    REQUIRE(outcome_of(table, query, after)
            == outcome_of(scanned, query, after));
  }
}

TEST_CASE("audit table: a count does not guess beyond the recent IDs") {
  storage::recent_audit_ids ids;
  constexpr std::uint64_t capacity = storage::recent_audit_ids::capacity;
  for (std::uint64_t id = 1; id <= capacity + 10; ++id)
    ids.add(id, false);
  const auto newest = ids.count(0, capacity, 5).value_or(audit::range_count{});
  CHECK(newest.records == 5);
  CHECK(newest.next == capacity - 6);
  CHECK(ids.count(11, 14, 5).value_or(audit::range_count{}).records == 3);
  CHECK_FALSE(ids.count(10, 14, 5));
  CHECK_FALSE(ids.is_depleted());
  ids.erase_before(capacity, false);
  CHECK(ids.is_depleted());
}

TEST_CASE("audit table: data writes displace only data writes") {
  const temporary_directory place;
  audit_table table(place.path(), limit_bytes);
  add_copies(table, change_of("config/early"), 100);
  add_copies(table, data_write(), 5'000);
  const auto flood = trim_fully(table);
  CHECK(flood.deleted_administrative == 0);
  CHECK(flood.deleted_data_writes == 5'000 - matches(table, "memquorum"));
  CHECK(matches(table, "config/early") == 100);
  CHECK(bytes_in(table) <= limit_bytes);
  CHECK(bytes_in(table) > limit_bytes / 10 * 9);
  CHECK(table.find(oldest_first(table).back().id()).value().has_value());

  add_copies(table, change_of("config/late"), 5'000);
  CHECK(trim_fully(table).deleted_administrative > 4'000);
  CHECK(matches(table, "config/early") == 0);
  CHECK(matches(table, "memquorum") > 0);
  CHECK(bytes_in(table) <= limit_bytes);
}

TEST_CASE("audit table: a new limit sorts an existing log in steps") {
  const temporary_directory place;
  {
    audit_table unlimited(place.path());
    add_copies(unlimited, change_of("config/early"), 1);
    add_copies(unlimited, data_write(), 35'000);
    CHECK(trim_fully(unlimited).deleted_data_writes == 0);
  }
  {
    audit_table table(place.path(), limit_bytes);
    CHECK_FALSE(table.trim().value().is_finished);
    CHECK(table.rows_scanned() < 21'000);
    trim_fully(table);
    CHECK(matches(table, "config/early") == 1);
    CHECK(bytes_in(table) <= limit_bytes);
  }
  audit_table unlimited(place.path());
  CHECK(matches(unlimited, "memquorum") > 0);
  REQUIRE(unlimited.forget_before(start + hours(2)));
  CHECK(bytes_in(unlimited) == 0);
}

TEST_CASE("audit table: under a limit, a search looks past data writes") {
  for (const std::uint64_t bytes_max : {limit_bytes, std::uint64_t{0}}) {
    const temporary_directory place;
    audit_table table(place.path(), bytes_max);
    add_copies(table, change_of("config/a"), 2);
    add_copies(table, data_write(), 200);
    add_copies(table, change_of("config/a"), 1);
    const auto found =
        audit::search(table, {.resource = "config/a", .seen_max = 100}).value();
    CHECK(found.total == (bytes_max == 0 ? 1 : 3));
    CHECK_FALSE(found.complete);
  }
}

TEST_CASE("audit: denials and look-alike names are not data writes") {
  auto record = data_write();
  CHECK(audit::is_data_write(record));
  record.set_outcome(pb::AuditRecord::DENIED);
  CHECK_FALSE(audit::is_data_write(record));
  CHECK_FALSE(audit::is_data_write(change_of("memquorum:users:config/a")));
}
