#include <fstream>
#include <iterator>
#include <random>
#include <thread>

#include "storage/rocksdb/codec.hpp"
#include "tests/harness/support/group_batch.hpp"
#include "tests/unit/storage/node_disk.hpp"

/// Damaged files are removed without losing anything that is readable.
namespace muster::storage {
namespace {

namespace fs = std::filesystem;
using cluster::partition_set;

const partition_id before{2}, victim{3}, after{4};
const raft::hard_state voted{term_id{2}, node_id{7}};
constexpr std::uint64_t row_count = 40;
const raft::log_position log_end{term_id{2}, log_index{row_count}};

/// A value starts with its name, does not compress, and fills a block alone.
std::string name_of(partition_id group, std::uint64_t row) {
  return std::to_string(std::hash<std::string>{}(std::to_string(group.value)
                                                 + "/" + std::to_string(row)));
}

std::string value_of(partition_id group, std::uint64_t row) {
  std::mt19937_64 random{group.value * 1000 + row};
  auto value = name_of(group, row);
  while (value.size() < 9000)
    value += static_cast<char>(1 + random() % 255);
  return value;
}

std::string read_file(const fs::path& path) {
  std::ifstream file{path, std::ios::binary};
  return {std::istreambuf_iterator<char>{file}, {}};
}

void flip_bit(const fs::path& path, std::size_t offset, unsigned bit = 0) {
  const auto byte = static_cast<char>(read_file(path).at(offset) ^ (1 << bit));
  std::fstream file{path, std::ios::binary | std::ios::in | std::ios::out};
  file.seekp(static_cast<std::streamoff>(offset)).put(byte);
}

/// Flips a bit in the first file with this extension that contains the text.
fs::path damage(const fs::path& folder, const std::string& text,
                std::string_view extension = ".sst") {
  for (const auto& file : fs::directory_iterator{folder}) {
    if (file.path().extension() != extension)
      continue;
    if (const auto offset = read_file(file).find(text);
        offset != std::string::npos) {
      flip_bit(file, offset + text.size() - 1);
      return file;
    }
  }
  FAIL("no file contains the text");
  return {};
}

void write_rows(engine& stores, partition_id group) {
  const auto batch = test::begin(stores.tables(), group);
  for (std::uint64_t row = 1; row <= row_count; ++row)
    batch->put(table_id::config, std::to_string(row), value_of(group, row));
  REQUIRE(batch->commit(log_end).has_value());
}

/// Three groups share one table file in each database.
void fill(node_disk& disk, bool has_peers = true) {
  disk.set_has_peers(has_peers);
  disk.open();
  for (const auto group : {before, victim, after}) {
    raft::append_batch batch{group, voted, {}};
    for (std::uint64_t row = 1; row <= row_count; ++row)
      batch.entries.push_back(make_entry(row, 2, value_of(group, row)));
    REQUIRE(disk.on().logs().append({&batch, 1}).has_value());
    write_rows(disk.on(), group);
  }
  disk.close();
  disk.open();
  disk.close();
}

struct filled_disk : node_disk {
  explicit filled_disk(bool has_peers = true,
                       files_of files = files_of::machine)
      : node_disk(std::size_t{8} << 20U, files) {
    fill(*this, has_peers);
  }
  fs::path kept() const { return tables().parent_path() / "damaged"; }
};

bool has_all_rows(engine& stores, partition_id group) {
  std::uint64_t found = 0;
  const auto done = test::export_rows(
      stores.tables(), group,
      [&](table_id, std::string_view key, std::string_view value) {
        found += value == value_of(group, std::stoull(std::string(key)));
        return true;
      });
  return done && found == row_count
         && stores.tables().applied(group).value() == log_end;
}

void rebuild(engine& stores, partition_id group) {
  REQUIRE(stores.logs().discard(group, log_end).has_value());
  const auto dropped = stores.tables().drop_group(group);
  REQUIRE_MESSAGE(dropped.has_value(), dropped.error().message);
  REQUIRE(stores.logs().begin_anew(group).has_value());
}

} // namespace

TEST_CASE("a damaged table file stays until a rebuild, and then disappears") {
  filled_disk disk;
  const auto file = damage(disk.tables(), name_of(victim, 20));
  disk.open();
  CHECK(!has_all_rows(disk.on(), victim));
  CHECK(!has_all_rows(disk.on(), victim));
  auto state = disk.on().inspect({});
  CHECK(state.found == 1);
  CHECK(state.cause.contains(file.filename().string()));
  CHECK(state.unreadable == partition_set{victim});
  CHECK(fs::exists(file));

  auto early_reader = disk.on().tables().reader(after);
  rebuild(disk.on(), victim);
  CHECK(early_reader->get(table_id::config, "7") == value_of(after, 7));
  early_reader.reset();
  CHECK(!fs::exists(file));
  CHECK(!fs::exists(disk.kept()));
  write_rows(disk.on(), victim);
  state = disk.on().inspect({});
  CHECK(state.unreadable.empty());
  CHECK(!state.has_damaged_files);
  disk.close();
  disk.open();
  for (const auto group : {before, victim, after})
    CHECK(has_all_rows(disk.on(), group));
}

TEST_CASE("a second damaged partition fails its reads and is kept aside") {
  filled_disk disk;
  damage(disk.tables(), name_of(victim, 20));
  const auto file = damage(disk.tables(), name_of(after, 20));
  const auto original = read_file(file);
  disk.open();
  CHECK(!has_all_rows(disk.on(), victim));
  CHECK(disk.on().inspect({}).unreadable == partition_set{victim, after});
  rebuild(disk.on(), victim);
  CHECK(disk.on().inspect({}).unreadable == partition_set{after});
  CHECK(read_file(disk.kept() / "tables-1" / file.filename()) == original);
  CHECK_THROWS_AS(disk.on().tables().reader(after)->get(table_id::config, "1"),
                  state_error);
  // A write must not make the empty tables look up to date.
  write_rows(disk.on(), after);
  disk.close();
  disk.open();
  CHECK(disk.on().tables().applied(after).value() == raft::log_position{});
  CHECK(has_all_rows(disk.on(), before));
  CHECK(disk.on().inspect({}).kept_in == disk.kept().string());
  REQUIRE(disk.on().delete_kept_copies().has_value());
  CHECK(!fs::exists(disk.kept()));
}

TEST_CASE("a repair that fails and can be retried leaves no copy behind") {
  int retries_after_copying = 0;
  for (std::uint64_t call = 1;; ++call) {
    CAPTURE(call);
    REQUIRE(call < 200);
    filled_disk disk{true, files_of::fault_disk};
    damage(disk.tables(), name_of(victim, 20));
    damage(disk.tables(), name_of(after, 20));
    disk.open();
    CHECK(!has_all_rows(disk.on(), victim));
    CHECK(disk.on().inspect({}).unreadable == partition_set{victim, after});
    REQUIRE(disk.on().logs().discard(victim, log_end).has_value());
    disk.disk().fail(disk_call::sync, call, disk_fault::io_error);
    if (disk.on().tables().drop_group(victim))
      break;
    // A store that has stopped may need its copy.
    if (disk.on().failure())
      continue;
    retries_after_copying += disk.on().known_damage().kept_in.empty() ? 0 : 1;
    // On this disk, every copy gets the same name, so a leftover would fail it.
    CHECK(disk.on().tables().drop_group(victim).has_value());
  }
  CHECK(retries_after_copying > 0);
}

TEST_CASE("damage that a compaction finds does not stop writes") {
  filled_disk disk{false};
  const auto file = damage(disk.tables(), name_of(victim, 20));
  disk.open();
  // The damaged rows are obsolete, so even an only copy is repaired.
  REQUIRE(disk.on().logs().discard(victim, log_end).has_value());
  const auto deadline =
      std::chrono::steady_clock::now() + std::chrono::minutes(1);
  for (int files = 0; files < 4; ++files) {
    write_rows(disk.on(), before);
    write_rows(disk.on(), after);
    REQUIRE(disk.on().tables().flush().has_value());
  }
  while (disk.on().known_damage().found == 0) {
    REQUIRE(std::chrono::steady_clock::now() < deadline);
    std::this_thread::yield();
  }
  write_rows(disk.on(), after);
  CHECK(!disk.on().failure());
  const auto state = disk.on().inspect({});
  CHECK(state.unreadable.empty());
  CHECK(!state.has_damaged_files);
  disk.close();
  CHECK(!fs::exists(file));
  disk.open();
  CHECK(has_all_rows(disk.on(), before));
  CHECK(has_all_rows(disk.on(), after));
}

TEST_CASE("a power loss during a repair loses no readable row and no vote") {
  const std::uint64_t stride = runs_sample() ? 7 : 1;
  bool was_complete = false;
  for (std::uint64_t call = 1; !was_complete; call += stride) {
    CAPTURE(call);
    REQUIRE(call < 200);
    filled_disk disk{true, files_of::fault_disk};
    damage(disk.tables(), name_of(victim, 20));
    const auto damaged_log = after;
    damage(disk.database(), name_of(damaged_log, 20));
    disk.open();
    REQUIRE(disk.on().logs().discard(victim, log_end).has_value());
    CHECK(!has_all_rows(disk.on(), victim));
    CHECK(!disk.on().logs().load(damaged_log).has_value());
    disk.disk().fail(disk_call::sync, call, disk_fault::io_error);
    const auto syncs = disk.disk().calls(disk_call::sync);
    static_cast<void>(disk.on().inspect({}));
    was_complete = disk.disk().calls(disk_call::sync) < syncs + call;
    disk.lose_power(unsynced::lost, call);
    disk.open();
    CHECK(has_all_rows(disk.on(), before));
    CHECK(has_all_rows(disk.on(), after));
    const auto sound_log = disk.on().logs().load(before).value();
    CHECK(sound_log.state == voted);
    CHECK(sound_log.last == log_end.index);
    // The other log is still damaged, or knows what it has lost.
    const auto cut_log = disk.on().logs().load(damaged_log);
    CHECK((cut_log || !was_complete));
    CHECK((!cut_log || (cut_log->state == voted && cut_log->floor == log_end)));
  }
}

TEST_CASE("tables that cannot be opened are set aside only in a cluster") {
  for (const bool has_peers : {false, true}) {
    filled_disk disk{has_peers};
    const auto file = damage(disk.tables(), name_of(victim, 20));
    fs::resize_file(file, fs::file_size(file) - 1);
    const auto opened = disk.try_open();
    REQUIRE(opened.has_value() == has_peers);
    CHECK(fs::exists(file) == !has_peers);
    CHECK(fs::exists(disk.kept() / "tables-1" / file.filename()) == has_peers);
  }
}

TEST_CASE("a damaged log is cut off, and its floor covers what it had") {
  std::uint64_t damaged_row = 20;
  auto floor = log_end;
  auto state = voted;
  SUBCASE("in the middle") {}
  SUBCASE("at the end, whose position is then unknown") {
    damaged_row = row_count;
    floor = {term_id{3}, {}};
    state = {term_id{3}, {}};
  }
  filled_disk disk;
  const auto file = damage(disk.database(), name_of(victim, damaged_row));
  disk.open();
  CHECK(!disk.on().logs().load(victim).has_value());
  const auto found = disk.on().inspect({});
  CHECK(!found.fatal);
  CHECK(found.obstacle == "");
  CHECK(found.incomplete == partition_set{victim});
  CHECK(!fs::exists(file));
  CHECK(fs::exists(disk.kept() / "db-1" / file.filename()));
  // Running replicas must not go on with the entries that they remember.
  CHECK(disk.on().failure().has_value());
  REQUIRE(disk.on().recover().has_value());
  const auto log = disk.on().logs().load(victim).value();
  CHECK(log.last == log_index{damaged_row - 1});
  CHECK(log.floor == floor);
  CHECK(log.state == state);
  for (const auto group : {before, after}) {
    const auto other = disk.on().logs().load(group).value();
    CHECK(other.last == log_end.index);
    CHECK(other.state == voted);
    CHECK(other.floor == raft::log_position{});
  }
}

TEST_CASE("damage in the log of a rebuilt replica raises its floor too") {
  constexpr std::uint64_t first_row = 11;
  constexpr std::uint64_t last_row = 14;
  const raft::log_position new_end{term_id{3}, log_index{last_row}};
  for (auto damaged_row = first_row; damaged_row <= last_row; ++damaged_row) {
    CAPTURE(damaged_row);
    filled_disk disk;
    disk.open();
    // The former entries stay in an older file, below a range deletion.
    rebuild(disk.on(), victim);
    const raft::snapshot_meta start{{term_id{3}, log_index{first_row - 1}}, {}};
    REQUIRE(disk.on().logs().compact(victim, start).has_value());
    raft::append_batch batch{victim, raft::hard_state{term_id{3}, {}}, {}};
    for (auto row = first_row; row <= last_row; ++row)
      batch.entries.push_back(make_entry(row, 3, value_of(victim, 100 + row)));
    REQUIRE(disk.on().logs().append({&batch, 1}).has_value());
    disk.close();
    disk.open();
    disk.close();
    damage(disk.database(), name_of(victim, 100 + damaged_row));
    disk.open();
    CHECK(!disk.on().logs().load(victim).has_value());
    CHECK(disk.on().inspect({}).incomplete.contains(victim));
    REQUIRE(disk.on().recover().has_value());
    CHECK(disk.on().logs().load(victim).value().floor >= new_end);
  }
}

TEST_CASE("damaged entries that are applied are compacted away") {
  filled_disk disk{false};
  disk.open();
  CHECK(disk.on().prepare_log_repair().empty());
  REQUIRE(disk.on().logs().load(victim).has_value());
  const auto file = damage(disk.database(), name_of(victim, 20));
  CHECK(!disk.on().logs().read(victim, log_index{20}, log_index{21}, 1));
  CHECK(disk.on().prepare_log_repair().at(victim) == log_end);
  const raft::snapshot_meta limit{{term_id{2}, log_index{30}}, {}};
  const auto found = disk.on().inspect({{before, limit}, {victim, limit}});
  CHECK(!found.fatal);
  CHECK(found.incomplete.empty());
  CHECK(!disk.on().failure());
  CHECK(!fs::exists(file));
  disk.die();
  disk.open();
  const auto log = disk.on().logs().load(victim).value();
  CHECK(log.snapshot.last == limit.last);
  CHECK(log.last == log_end.index);
  CHECK(log.floor == raft::log_position{});
  CHECK(disk.on().logs().load(before)->snapshot.last == raft::log_position{});
}

TEST_CASE("a log is left alone if it is the only copy or has lost its votes") {
  for (const bool has_peers : {false, true}) {
    filled_disk disk{has_peers};
    const auto file = damage(disk.database(), has_peers ? codec::encode(voted)
                                                        : name_of(victim, 20));
    const auto original = read_file(file);
    disk.open();
    CHECK(!disk.on().logs().load(victim).has_value());
    CHECK(disk.on().inspect({}).fatal.has_value());
    CHECK(read_file(file) == original);
  }
}

TEST_CASE("a snapshot that is damaged on the receiver's disk is rejected") {
  filled_disk disk;
  disk.open();
  auto importer = disk.on().tables().import_group(victim);
  // Enough rows that the first ones leave the write buffer.
  for (std::uint64_t row = 1000; row < 1400; ++row)
    REQUIRE(importer->add(table_id::config, std::to_string(row),
                          value_of(victim, row)));
  damage(disk.tables() / "import", name_of(victim, 1000));
  const auto finished = importer->finish({{term_id{3}, log_index{99}}, {}});
  REQUIRE(!finished.has_value());
  CHECK(finished.error().code == errc::data_loss);
  CHECK(disk.on().known_damage().found == 1);
  CHECK(has_all_rows(disk.on(), victim));
}

TEST_CASE("one flipped bit in a write-ahead log or a manifest is corrected") {
  node_disk source{std::size_t{1} << 20U, files_of::machine};
  source.open();
  for (std::uint64_t row = 1; row <= 5; ++row) {
    const raft::append_batch batch{
        victim, voted, {make_entry(row, 2, value_of(victim, row))}};
    REQUIRE(source.on().logs().append({&batch, 1}).has_value());
  }
  source.die();
  const test::temporary_directory sound;
  fs::copy(source.database(), sound.path());
  std::mt19937_64 random{1};
  for (const auto& file : fs::directory_iterator{sound.path()}) {
    const auto name = file.path().filename().string();
    if (!name.ends_with(".log") && !name.starts_with("MANIFEST-"))
      continue;
    const auto end = read_file(file).find_last_not_of('\0');
    // Each byte of a header, the last record, and others.
    std::vector<std::size_t> offsets{0, 1, 2, 3, 4, 5, 6, 7, end};
    for (int extra = 0; extra < 8; ++extra)
      offsets.push_back(random() % end);
    for (const auto offset : offsets) {
      CAPTURE(name);
      CAPTURE(offset);
      fs::remove_all(source.database());
      fs::copy(sound.path(), source.database());
      flip_bit(source.database() / name, offset, random() % 8);
      source.open();
      CHECK(source.on().known_damage().found == 1);
      const auto entries =
          source.on().logs().read(victim, log_index{1}, log_index{9}, 1 << 20);
      REQUIRE(entries.value().size() == 5);
      for (const auto& entry : *entries)
        CHECK(*entry.payload == value_of(victim, entry.index.value));
      source.close();
    }
  }
}

} // namespace muster::storage
