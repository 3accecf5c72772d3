#include <doctest/doctest.h>

#include <chrono>
#include <filesystem>
#include <fstream>
#include <vector>

#include <rocksdb/db.h>

#include "actors/core/audit/search.hpp"
#include "storage/rocksdb/audit_table.hpp"
#include "tests/harness/support/temporary_directory.hpp"
#include "tests/unit/actors/support/audit/records.hpp"

using namespace muster;
using namespace muster::test;
using std::chrono::hours;
using storage::audit_table;

namespace {

constexpr wall_time start{milliseconds{1'790'000'000'000}};

/// A change at that time, put into the table.
std::uint64_t put(audit_table& into, wall_time when,
                  const std::string& resource = "public:g:config/a") {
  std::vector group{change_of(resource)};
  group.front().set_time_ms(to_unix_ms(when));
  const auto done = into.add(group);
  REQUIRE(done.has_value());
  return group.front().id();
}

std::vector<std::string> resources_in(audit_table& from,
                                      const audit::question& asked = {}) {
  const auto found = audit::search(from, asked);
  REQUIRE(found.has_value());
  std::vector<std::string> out;
  for (const auto& one : found->records)
    out.push_back(one.resource());
  return out;
}

using names = std::vector<std::string>;

} // namespace

TEST_CASE("audit table: the newest record comes first, also after a restart") {
  const temporary_directory place;
  const auto directory = place.path() / "audit" / "table";
  std::uint64_t second = 0;
  {
    audit_table table(directory);
    std::vector group{change_of("1"), change_of("2"), change_of("3")};
    for (auto& one : group)
      one.set_time_ms(to_unix_ms(start));
    REQUIRE(table.add(group));
    CHECK(group[0].id() < group[1].id());
    second = group[1].id();
    CHECK(resources_in(table) == names{"3", "2", "1"});
  }
  audit_table table(directory);
  put(table, start, "4"); // of the same millisecond
  CHECK(resources_in(table) == names{"4", "3", "2", "1"});
  const auto found = table.find(second);
  REQUIRE(found.has_value());
  REQUIRE(found->has_value());
  CHECK((*found)->resource() == "2");
  CHECK_FALSE(table.find(7)->has_value());
}

TEST_CASE("audit table: no record takes another one's place") {
  const temporary_directory place;
  audit_table table(place.path());
  for (int i = 0; i < 10; ++i)
    put(table, start + milliseconds(i));
  // A little back: still behind the others. Far back: where the clock says.
  const auto little = put(table, start - milliseconds(200), "little");
  CHECK(little > to_unix_ms(start + milliseconds(9)) * 1'000);
  put(table, start + hours(2), "later");
  for (int i = 0; i < 10; ++i)
    put(table, start + milliseconds(i), "again");
  CHECK(audit::search(table, {})->total == 22);
  CHECK(resources_in(table, {.first = start + hours(1)}) == names{"later"});
}

TEST_CASE("audit table: expired records are removed hour by hour") {
  const temporary_directory place;
  audit_table table(place.path());
  for (int hour = 0; hour < 10; ++hour)
    put(table, start + hours(hour), std::to_string(hour));
  CHECK(table.count({})->all() == 10);
  REQUIRE(table.forget_before(start + hours(7)));
  CHECK(resources_in(table) == names{"9", "8", "7"});
  CHECK(table.count({})->all() == 3);
  REQUIRE(table.forget_before(start));
  CHECK(resources_in(table).size() == 3);
  REQUIRE(table.forget_before(start + hours(100)));
  CHECK(resources_in(table).empty());
  put(table, start + hours(100), "new");
  CHECK(resources_in(table) == names{"new"});
}

TEST_CASE("audit table: changes are counted separately") {
  const temporary_directory place;
  audit_table table(place.path());
  auto login = change_of("");
  login.set_operation(pb::AuditRecord::LOGIN);
  login.set_subject(pb::AuditRecord::ACCOUNTS);
  auto user = change_of("console/users");
  user.set_subject(pb::AuditRecord::ACCOUNTS);
  auto refused = refusal_of("eve");
  refused.set_count(5);
  std::vector group{change_of("public:g:config/a"), login, user, refused};
  for (auto& one : group)
    one.set_time_ms(to_unix_ms(start));
  REQUIRE(table.add(group));
  put(table, start + hours(1));
  const auto all = table.count({});
  REQUIRE(all.has_value());
  CHECK(all->all() == 9);
  CHECK(all->config_changes() == 2);
  CHECK(all->account_changes() == 1);
  CHECK(table.count(start + hours(1))->all() == 1);
}

TEST_CASE("audit table: a search has pages, filters and an end") {
  const temporary_directory place;
  audit_table table(place.path());
  std::vector<pb::AuditRecord> group;
  for (int i = 0; i < 100; ++i) {
    group.push_back(change_of("public:g:config/" + std::to_string(i),
                              i % 2 == 0 ? "ann" : "bob"));
    group.back().set_time_ms(to_unix_ms(start + milliseconds(i)));
  }
  group[98].set_operation(pb::AuditRecord::DELETE);
  group[98].set_detail("role=dev");
  REQUIRE(table.add(group));
  const auto second =
      audit::search(table, {.user = "ann", .skipped = 10, .size = 3});
  REQUIRE(second.has_value());
  CHECK(second->total == 50);
  CHECK(second->complete);
  REQUIRE(second->records.size() == 3);
  CHECK(second->records[0].resource() == "public:g:config/78");
  CHECK(resources_in(table, {.resource = "config/77"})
        == names{"public:g:config/77"});
  CHECK(resources_in(table, {.resource = "role=d"}).size() == 1);
  CHECK(resources_in(table, {.operation = pb::AuditRecord::DELETE}).size()
        == 1);
  CHECK(resources_in(table, {.first = start + milliseconds(3),
                             .last = start + milliseconds(4)})
        == names{"public:g:config/4", "public:g:config/3"});
  const auto short_one = audit::search(table, {.seen_max = 60});
  REQUIRE(short_one.has_value());
  CHECK(short_one->total == 60);
  CHECK_FALSE(short_one->complete);
}

TEST_CASE("audit table: a killed process leaves all that was added") {
  const temporary_directory place;
  const auto live = place.path() / "live";
  const auto left = place.path() / "left";
  audit_table table(live);
  for (int i = 0; i < 100; ++i)
    put(table, start + milliseconds(i));
  // The files as they are now, without anything that its end would do.
  std::filesystem::copy(live, left, std::filesystem::copy_options::recursive);
  audit_table after(left);
  CHECK(audit::search(after, {})->total == 100);
  put(after, start);
  CHECK(audit::search(after, {})->total == 101);
}

TEST_CASE("audit table: another format is left alone") {
  const temporary_directory place;
  { audit_table(place.path()).find(1).value(); }
  {
    rocksdb::DB* db = nullptr;
    REQUIRE(rocksdb::DB::Open({}, place.path().string(), &db).ok());
    const std::unique_ptr<rocksdb::DB> owned(db);
    REQUIRE(db->Put({}, "f", "2").ok());
  }
  audit_table table(place.path());
  std::vector group{change_of("a")};
  const auto refused = table.add(group);
  REQUIRE_FALSE(refused.has_value());
  CHECK(refused.error().code == errc::failed_precondition);
  CHECK(refused.error().message.contains("has format 2"));
}

TEST_CASE("audit table: a failed open is reported and retried") {
  const temporary_directory place;
  const auto taken = place.path() / "table";
  std::ofstream(taken) << "a file";
  audit_table table(taken);
  std::vector group{change_of("a")};
  group.front().set_time_ms(to_unix_ms(start));
  const auto refused = table.add(group);
  REQUIRE_FALSE(refused.has_value());
  CHECK(refused.error().message.contains(taken.string()));
  std::filesystem::remove(taken);
  CHECK(table.add(group));
  CHECK(resources_in(table) == names{"a"});
}
