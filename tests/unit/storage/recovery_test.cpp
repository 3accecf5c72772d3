#include <fcntl.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <random>
#include <string>
#include <vector>

#include "storage/descriptors/descriptor_reserve.hpp"
#include "storage/rocksdb/database.hpp"
#include "tests/harness/support/group_batch.hpp"
#include "tests/harness/support/poll.hpp"
#include "tests/unit/storage/node_disk.hpp"

/// Stores that stopped take writes again without a new start, and nothing that
/// was acknowledged is missing.
namespace muster::storage {
namespace {

const partition_id group{3};

result<void> append(engine& on, std::uint64_t index, std::size_t size = 1000) {
  const raft::append_batch batch{
      group,
      raft::hard_state{term_id{2}, node_id{1}},
      {make_entry(index, 2, std::string(size, 'x'))}};
  return on.logs().append({&batch, 1});
}

result<void> commit(engine& on, std::uint64_t index) {
  const auto batch = test::begin(on.tables(), group);
  batch->put(table_id::config, "row", std::to_string(index));
  return batch->commit({term_id{2}, log_index{index}});
}

std::optional<std::string> row(engine& on) {
  return on.tables().reader(group)->get(table_id::config, "row");
}

/// How a disk fails, and works again.
struct fault {
  const char* name;
  void (*begin)(fault_disk&);
};

constexpr fault log_faults[]{
    {"sync",
     [](fault_disk& d) { d.fail(disk_call::sync, 1, disk_fault::io_error); }},
    {"write",
     [](fault_disk& d) { d.fail(disk_call::append, 1, disk_fault::io_error); }},
    {"full", [](fault_disk& d) { d.limit_space(100); }}};

constexpr fault table_faults[]{
    {"open",
     [](fault_disk& d) { d.fail(disk_call::open, 1, disk_fault::io_error); }},
    {"write",
     [](fault_disk& d) { d.fail(disk_call::append, 1, disk_fault::io_error); }},
    {"sync",
     [](fault_disk& d) { d.fail(disk_call::sync, 1, disk_fault::io_error); }},
    {"sync of the list of files",
     [](fault_disk& d) { d.fail(disk_call::sync, 2, disk_fault::io_error); }},
    {"full", [](fault_disk& d) { d.limit_space(100); }}};

} // namespace

TEST_CASE(
    "the log goes on after a failed write, with all that was acknowledged") {
  for (const auto& f : log_faults) {
    CAPTURE(f.name);
    node_disk disk;
    disk.open();
    int told = 0;
    disk.on().when_stopped([&](const error&) { ++told; });
    for (std::uint64_t i = 1; i <= 3; ++i)
      REQUIRE(append(disk.on(), i).has_value());
    REQUIRE(commit(disk.on(), 3).has_value());
    CHECK(!disk.on().failure());
    f.begin(disk.disk());
    CHECK(!append(disk.on(), 4).has_value());
    CHECK(told == 1);
    CHECK(disk.on().failure().has_value());
    CHECK_MESSAGE(row(disk.on()) == "3", "reads go on");
    disk.disk().lift_limit();
    const auto recovered = disk.on().recover();
    REQUIRE_MESSAGE(recovered.has_value(), recovered.error().message);
    CHECK(!disk.on().failure());
    const auto loaded = disk.on().logs().load(group);
    REQUIRE_MESSAGE(loaded.has_value(), loaded.error().message);
    // The one that failed is there as a whole or not at all.
    const auto last = loaded->last.value;
    CHECK((last == 3 || last == 4));
    CHECK(row(disk.on()) == "3");
    REQUIRE(append(disk.on(), last + 1).has_value());
    disk.lose_power(unsynced::lost, 0);
    disk.open();
    CHECK(disk.on().logs().load(group)->last.value == last + 1);
  }
}

TEST_CASE("the log stays closed as long as it cannot be opened") {
  node_disk disk;
  disk.open();
  REQUIRE(append(disk.on(), 1).has_value());
  disk.disk().limit_space(100);
  REQUIRE(!append(disk.on(), 2).has_value());
  for (int i = 0; i < 3; ++i) {
    const auto recovered = disk.on().recover();
    REQUIRE(!recovered.has_value());
    CHECK(recovered.error().code == errc::resource_exhausted);
    CHECK(disk.on().failure().has_value());
    CHECK(!append(disk.on(), 2).has_value());
  }
  disk.disk().lift_limit();
  for (int i = 0; i < 3; ++i) {
    disk.disk().fail(disk_call::open, 1, disk_fault::io_error);
    REQUIRE(!disk.on().recover().has_value());
    CHECK(disk.on().failure().has_value());
    CHECK(!append(disk.on(), 2).has_value());
    CHECK(!disk.on().logs().load(group).has_value());
  }
  REQUIRE(disk.on().recover().has_value());
  CHECK(disk.on().logs().load(group)->last >= log_index{1});
}

TEST_CASE("a log that lost acknowledged entries is not used again") {
  node_disk disk;
  disk.open();
  for (std::uint64_t i = 1; i <= 3; ++i)
    REQUIRE(append(disk.on(), i).has_value());
  disk.disk().fail(disk_call::sync, 1, disk_fault::io_error);
  REQUIRE(!append(disk.on(), 4).has_value());
  auto expected = errc::data_loss;
  SUBCASE("an older copy stands in its place") {
    node_disk older;
    older.open();
    REQUIRE(append(older.on(), 1).has_value());
    older.close();
    disk.replace_log(older.database());
  }
  SUBCASE("nothing stands in its place: perhaps it is not mounted") {
    disk.replace_log({});
    expected = errc::internal;
  }
  const auto recovered = disk.on().recover();
  REQUIRE(!recovered.has_value());
  CHECK(recovered.error().code == expected);
  CHECK(disk.on().failure().has_value());
  CHECK(!append(disk.on(), 4).has_value());
}

TEST_CASE("a log whose directory was deleted acknowledges nothing") {
  node_disk disk{std::size_t{1} << 20U, files_of::machine};
  disk.open();
  std::filesystem::remove_all(disk.database());
  CHECK(!append(disk.on(), 1).has_value());
  REQUIRE(disk.on().failure().has_value());
  CHECK(disk.on().failure()->message.contains("files have been deleted"));
}

TEST_CASE(
    "the tables go on after a failed flush, with all they had in memory") {
  for (const auto& f : table_faults) {
    CAPTURE(f.name);
    node_disk disk;
    disk.open();
    std::atomic<int> told = 0;
    disk.on().when_stopped([&](const error&) { ++told; });
    REQUIRE(commit(disk.on(), 1).has_value());
    REQUIRE(disk.on().tables().flush().has_value());
    REQUIRE(commit(disk.on(), 2).has_value());
    auto exported = disk.on().tables().export_group(group);
    REQUIRE(exported.has_value());
    auto import = disk.on().tables().import_group(partition_id{5});
    REQUIRE(import->add(table_id::config, "a", "1").has_value());
    f.begin(disk.disk());
    CHECK(!disk.on().tables().flush().has_value());
    CHECK(told == 1);
    CHECK(disk.on().failure().has_value());
    CHECK(row(disk.on()) == "2");
    disk.disk().lift_limit();
    const auto recovered = disk.on().recover();
    REQUIRE_MESSAGE(recovered.has_value(), recovered.error().message);
    CHECK(!disk.on().failure());
    CHECK(row(disk.on()) == "2");
    REQUIRE(commit(disk.on(), 3).has_value());
    // What was held all the time still is of its moment, and of use.
    CHECK((*exported)->position().index == log_index{2});
    std::string seen;
    REQUIRE((*exported)
                ->read({},
                       [&](auto, auto, auto value) {
                         seen += value;
                         return true;
                       })
                .has_value());
    CHECK(seen == "2");
    exported->reset();
    CHECK(import->finish({{term_id{1}, log_index{7}}, {}}).has_value());
    import.reset();
    disk.lose_power(unsynced::lost, 0);
    disk.open();
    CHECK_MESSAGE(row(disk.on()) == "2", "what was in memory went to a file");
    CHECK(disk.on().tables().applied(partition_id{5})->index == log_index{7});
  }
}

TEST_CASE("tables that need a restart report it, and lose nothing") {
  bool was_for_good = false;
  for (std::uint64_t nth = 1;; ++nth) {
    CAPTURE(nth);
    node_disk disk;
    disk.open();
    REQUIRE(commit(disk.on(), 1).has_value());
    REQUIRE(disk.on().tables().flush().has_value());
    const auto take_in = [&] {
      const auto import = disk.on().tables().import_group(partition_id{5});
      REQUIRE(import->add(table_id::config, "a", "1").has_value());
      return import->finish({{term_id{1}, log_index{7}}, {}});
    };
    disk.disk().fail(disk_call::sync, nth, disk_fault::io_error);
    const auto taken = take_in();
    if (disk.disk().waits(disk_call::sync)) {
      CHECK(taken.has_value());
      break;
    }
    CHECK(!taken.has_value());
    if (const auto recovered = disk.on().recover(); recovered) {
      REQUIRE(commit(disk.on(), 2).has_value());
      REQUIRE(disk.on().tables().flush().has_value());
      CHECK(take_in().has_value());
    } else {
      CHECK(recovered.error().code == errc::failed_precondition);
      CHECK_MESSAGE(!disk.on().tables().flush().has_value(),
                    "the log would be cut up to there");
      was_for_good = true;
    }
    const auto expected = disk.on().failure() ? "1" : "2";
    disk.lose_power(unsynced::lost, 0);
    disk.open();
    CHECK(row(disk.on()) == expected);
    CHECK(take_in().has_value());
  }
  CHECK(was_for_good);
}

TEST_CASE("a compaction that does not fit leaves the room to others") {
  const test::temporary_directory place;
  const auto fault = make_fault_environment();
  engine_options options;
  options.environment = [&] { return fault.environment; };
  stop_notes notes;
  auto opened = database::open(options, {.directory = place.path() / "db",
                                         .notes = notes,
                                         .name = stop_notes::database::tables});
  REQUIRE_MESSAGE(opened.has_value(), opened.error().message);
  auto& db = (*opened)->db();
  auto* const state = (*opened)->state();
  std::mt19937 random{1};
  const auto write_file = [&](std::size_t bytes) {
    std::string value(bytes, '\0');
    std::ranges::generate(value, [&] { return static_cast<char>(random()); });
    rocksdb::WriteOptions unlogged;
    unlogged.disableWAL = true;
    REQUIRE(db.Put(unlogged, state, std::to_string(random()), value).ok());
    const auto flushed = db.Flush({}, state);
    REQUIRE_MESSAGE(flushed.ok(), flushed.ToString());
  };
  constexpr std::size_t mib = 1 << 20;
  for (int i = 0; i < 3; ++i)
    write_file(2 * mib);
  fault.disk->limit_space(5 * mib);
  write_file(1000); // the fourth file starts a compaction
  const auto has_failed = [&] {
    std::uint64_t times = 0;
    db.GetIntProperty("rocksdb.background-errors", &times);
    return times > 0;
  };
  CHECK(test::poll_until(has_failed, std::chrono::seconds{30}));
  CHECK(!notes.first());
  write_file(3 * mib);
  fault.disk->lift_limit();
  const auto is_done = [&] {
    std::string files;
    db.GetProperty(state, "rocksdb.num-files-at-level0", &files);
    return files != "5";
  };
  CHECK_MESSAGE(test::poll_until(is_done, std::chrono::seconds{30}),
                "it is repeated once there is room");
}

TEST_CASE("storage opens files when descriptors are exhausted") {
  rlimit before{};
  REQUIRE(getrlimit(RLIMIT_NOFILE, &before) == 0);
  const test::temporary_directory place;
  stop_notes notes;
  node_disk disk{std::size_t{1} << 20, files_of::machine};
  disk.open();
  // Few enough to be used up; those in use may have higher numbers.
  const rlimit few{400, before.rlim_max};
  REQUIRE(descriptor_reserve::keep(before.rlim_max - few.rlim_cur));
  std::vector<int> taken;
  for (int fd = 0; (fd = ::open("/dev/null", O_RDONLY | O_CLOEXEC)) >= 0;)
    taken.push_back(fd);
  CHECK(!taken.empty());
  for (std::uint64_t i = 1; i <= 20; ++i) {
    REQUIRE(append(disk.on(), i).has_value());
    REQUIRE(commit(disk.on(), i).has_value());
    const auto flushed = disk.on().tables().flush();
    REQUIRE_MESSAGE(flushed.has_value(), flushed.error().message);
  }
  CHECK(!disk.on().failure());
  // As after a failure: first a database that is new, then its logs are read.
  for (const bool exists : {false, true}) {
    const auto opened = database::open({}, {.directory = place.path() / "db",
                                            .notes = notes,
                                            .name = stop_notes::database::log,
                                            .must_exist = exists});
    REQUIRE_MESSAGE(opened.has_value(), opened.error().message);
  }
  CHECK(disk.on().directory().store_note("NOTE", "text").has_value());
  CHECK_MESSAGE(::open("/dev/null", O_RDONLY | O_CLOEXEC) < 0,
                "the reserve is closed again");
  for (const int fd : taken)
    ::close(fd);
  REQUIRE(descriptor_reserve::keep(0));
  REQUIRE(setrlimit(RLIMIT_NOFILE, &before) == 0);
}

} // namespace muster::storage
