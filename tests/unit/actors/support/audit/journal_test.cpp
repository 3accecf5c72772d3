#include <doctest/doctest.h>

#include <condition_variable>
#include <future>
#include <mutex>
#include <sstream>

#include <spdlog/sinks/ostream_sink.h>
#include <spdlog/spdlog.h>

#include "actors/core/audit/search.hpp"
#include "actors/support/audit/journal.hpp"
#include "storage/rocksdb/audit_table.hpp"
#include "tests/harness/support/temporary_directory.hpp"
#include "tests/unit/actors/support/audit/records.hpp"

using namespace muster;
using namespace muster::test;
using audit::journal;
using std::chrono::hours;
using std::chrono::minutes;

namespace {

/// Keeps what was written, fails and blocks on demand.
struct disk {
  std::mutex mutex;
  std::condition_variable changed;
  std::string text;
  bool is_broken = false;
  bool is_stuck = false;
  bool is_waited_for = false;
};

class test_lines final : public audit::line_sink {
public:
  explicit test_lines(disk& to) : to_(to) {}
  result<void> write(std::string_view lines) override {
    std::unique_lock lock(to_.mutex);
    to_.is_waited_for = true;
    to_.changed.notify_all();
    to_.changed.wait(lock, [this] { return !to_.is_stuck; });
    if (to_.is_broken)
      return fail(errc::internal, "broken");
    to_.text += lines;
    return {};
  }

private:
  disk& to_;
};

/// Refuses records, but has no trouble with anything else.
class full_table final : public audit::table {
public:
  result<void> add(std::span<pb::AuditRecord>) override {
    return fail(errc::resource_exhausted, "full");
  }
  result<void> sync() override { return {}; }
  result<void> forget_before(wall_time) override { return {}; }
  result<void>
  visit(wall_time, wall_time,
        const std::function<bool(const pb::AuditRecord&)>&) override {
    return {};
  }
  result<std::optional<pb::AuditRecord>> find(std::uint64_t) override {
    return std::nullopt;
  }
  result<pb::AuditCounts> count(wall_time) override { return {}; }
};

/// What the journal's table has, once all that was added is written.
result<audit::page> read(journal& from, const audit::question& asked = {}) {
  std::promise<result<audit::page>> answer;
  from.read([&](result<audit::table*> table) {
    answer.set_value(table ? audit::search(**table, asked)
                           : std::unexpected(table.error()));
  });
  return answer.get_future().get();
}

std::unique_ptr<audit::table> table_in(const temporary_directory& place) {
  return std::make_unique<storage::audit_table>(place.path());
}

} // namespace

TEST_CASE("journal: a read returns all earlier records in order") {
  const temporary_directory place;
  disk file;
  const set_clock time;
  journal all(table_in(place), std::make_unique<test_lines>(file), {}, time);
  for (int i = 0; i < 500; ++i)
    all.add(change_of(std::to_string(i)));
  const auto found = read(all, {.size = 500});
  REQUIRE(found.has_value());
  REQUIRE(found->records.size() == 500);
  CHECK(found->records.front().resource() == "499");
  CHECK(found->records.back().resource() == "0");
  CHECK(found->records.front().time_ms() == to_unix_ms(time.wall()));
  const std::lock_guard lock(file.mutex);
  CHECK(file.text.find(R"("resource":"0")")
        < file.text.find(R"("resource":"499")"));
  CHECK(all.figures().records == 500);
}

TEST_CASE("journal: shutdown flushes queued and aggregated records") {
  const temporary_directory place;
  const set_clock time;
  {
    journal all(table_in(place), nullptr, {}, time);
    all.add(change_of("a"));
    for (int i = 0; i < 10; ++i)
      all.add(refusal_of("eve"));
    all.stop();
    all.add(change_of("too late"));
    CHECK(all.figures().lost_full == 1);
    const auto refused = read(all);
    REQUIRE_FALSE(refused.has_value());
    CHECK(refused.error().code == errc::unavailable);
  }
  journal all(table_in(place), nullptr, {}, time);
  const auto found = read(all);
  REQUIRE(found.has_value());
  REQUIRE(found->records.size() == 3);
  CHECK(found->records.front().count() == 9);
}

TEST_CASE("journal: old records are forgotten by the clock") {
  const temporary_directory place;
  set_clock time;
  journal all(table_in(place), nullptr, {.kept = std::chrono::days(2)}, time);
  all.add(change_of("old"));
  CHECK(read(all)->total == 1);
  time.advance(hours(40));
  all.add(change_of("new"));
  CHECK(read(all)->total == 2);
  time.advance(hours(10));
  const auto left = read(all);
  REQUIRE(left.has_value());
  REQUIRE(left->records.size() == 1);
  CHECK(left->records.front().resource() == "new");
}

TEST_CASE("journal: a clock that nobody has confirmed deletes nothing") {
  const temporary_directory place;
  set_clock time;
  std::atomic<bool> is_confirmed{false};
  journal all(table_in(place), nullptr,
              {.kept = std::chrono::days(2),
               .is_time_confirmed = [&] { return is_confirmed.load(); }},
              time);
  all.add(change_of("old"));
  CHECK(read(all)->total == 1);
  time.advance(hours(100));
  CHECK(read(all)->total == 1);
  is_confirmed = true;
  CHECK(read(all)->total == 0);
}

TEST_CASE("journal: a queue that is full loses records, and nobody waits") {
  disk file;
  file.is_stuck = true;
  const set_clock time;
  journal all(nullptr, std::make_unique<test_lines>(file), {.records_max = 10},
              time);
  all.add(change_of("first"));
  {
    std::unique_lock lock(file.mutex);
    file.changed.wait(lock, [&] { return file.is_waited_for; });
  }
  for (int i = 0; i < 25; ++i)
    all.add(change_of("more"));
  CHECK(all.figures().lost_full == 15);
  {
    const std::lock_guard lock(file.mutex);
    file.is_stuck = false;
  }
  file.changed.notify_all();
  all.stop();
  CHECK(all.figures().records == 11);
}

TEST_CASE("journal: long lists of names count against the queue's limit") {
  disk file;
  file.is_stuck = true;
  const set_clock time;
  journal all(nullptr, std::make_unique<test_lines>(file),
              {.name_bytes_max = 3'000}, time);
  auto bulk = change_of("bulk");
  bulk.set_resource(std::string(1'000, 'a'));
  all.add(bulk);
  {
    std::unique_lock lock(file.mutex);
    file.changed.wait(lock, [&] { return file.is_waited_for; });
  }
  for (int i = 0; i < 5; ++i)
    all.add(bulk);
  CHECK(all.figures().lost_full == 2);
  {
    const std::lock_guard lock(file.mutex);
    file.is_stuck = false;
  }
  file.changed.notify_all();
}

TEST_CASE("journal: one broken outlet does not keep records from the other") {
  const temporary_directory place;
  disk file;
  file.is_broken = true;
  set_clock time;
  journal all(table_in(place), std::make_unique<test_lines>(file), {}, time);
  all.add(change_of("a"));
  CHECK(read(all)->total == 1);
  CHECK(all.figures().lost_file == 1);
  CHECK(all.figures().lost_table == 0);
  {
    const std::lock_guard lock(file.mutex);
    file.is_broken = false;
  }
  all.add(change_of("b")); // it is not tried again yet
  CHECK(read(all)->total == 2);
  CHECK(all.figures().lost_file == 2);
  time.advance(minutes(1));
  all.add(change_of("c"));
  CHECK(read(all)->total == 3);
  CHECK(all.figures().lost_file == 2);
  const std::lock_guard lock(file.mutex);
  CHECK(file.text.contains(R"("resource":"c")"));
  CHECK_FALSE(file.text.contains(R"("resource":"b")"));
}

TEST_CASE("journal: only a stored record ends the failure of a table") {
  std::ostringstream logged;
  const auto usual_logger = spdlog::default_logger();
  spdlog::set_default_logger(std::make_shared<spdlog::logger>(
      "test", std::make_shared<spdlog::sinks::ostream_sink_mt>(logged)));
  {
    set_clock time;
    journal all(std::make_unique<full_table>(), nullptr, {}, time);
    all.add(change_of("a"));
    (void)read(all);
    time.advance(minutes(1)); // so that it syncs when it ends
  }
  spdlog::set_default_logger(usual_logger);
  CHECK(logged.str().contains("cannot write to the table"));
  CHECK_FALSE(logged.str().contains("works again"));
}

TEST_CASE("journal: without a table there is nothing to read") {
  disk file;
  journal all(nullptr, std::make_unique<test_lines>(file));
  const auto refused = read(all);
  REQUIRE_FALSE(refused.has_value());
  CHECK(refused.error().code == errc::failed_precondition);
}
