#include <atomic>
#include <fstream>
#include <sstream>

#include <rocksdb/db.h>

#include "actors/core/base/base64.hpp"
#include "storage/rocksdb/codec.hpp"
#include "storage/rocksdb/database.hpp"
#include "storage/rocksdb/sealing/resealer.hpp"
#include "tests/harness/support/group_batch.hpp"
#include "tests/harness/support/poll.hpp"
#include "tests/unit/storage/node_disk.hpp"

namespace muster::storage {
namespace {

namespace fs = std::filesystem;
constexpr std::chrono::seconds patience{60};
const partition_id group{3};
constexpr auto rows = table_id::config;
using sealing::parse_key_ring;

const named_key one{"one", std::string(32, '1')};
const named_key two{"two", std::string(32, '2')};
const std::string password = "correct horse battery staple";

void must(const result<void>& done) {
  REQUIRE_MESSAGE(done.has_value(), done.error().message);
}

template <class T>
void refused(const result<T>& done, errc code, const std::string& says) {
  REQUIRE(!done.has_value());
  CHECK((done.error().code == code));
  CHECK_MESSAGE(done.error().message.contains(says), done.error().message);
}

std::string row_key_of(std::string_view name) {
  std::string key;
  codec::state_key(key, group, rows, name);
  return key;
}

/// A directory with two entries and two rows.
struct sealed_disk {
  result<void> open(const key_ring& ring) {
    on.reset();
    options.data = {folder.path(), {node_id{1}, "test"}, {}, {}, {}};
    const auto on_finished = [this](const result<std::string>& outcome) {
      failures += outcome ? 0 : 1;
    };
    options.sealing = nullptr;
    if (!ring.empty())
      options.sealing =
          std::make_shared<sealing_options>(sealing_options{ring, on_finished});
    auto opened = engine::open(options);
    if (!opened)
      return std::unexpected(opened.error());
    on = std::move(*opened);
    return {};
  }

  void fill(const key_ring& ring) {
    must(open(ring));
    if (!ring.empty())
      settle();
    const raft::append_batch batch{
        group,
        raft::hard_state{term_id{1}, node_id{1}},
        {make_entry(1, 1, password), make_entry(2, 1, "")}};
    must(on->logs().append({&batch, 1}));
    put("a", password);
    put("b", "");
  }

  void put(std::string_view key, std::string_view value) const {
    test::group_batch batch(on->tables(), group);
    batch.put(rows, key, value);
    must(batch.commit({term_id{1}, log_index{2}}));
  }

  void check_whole() const {
    CHECK(on->tables().reader(group)->get(rows, "a") == password);
    CHECK(on->tables().reader(group)->get(rows, "b") == "");
    const auto entries =
        on->logs().read(group, log_index{1}, log_index{3}, 1000);
    REQUIRE(entries.has_value());
    CHECK(*entries->at(0).payload == password);
    CHECK(entries->at(1).payload->empty());
  }

  const seals& keys() const { return on->sealing()->keys(); }
  std::string newest_id() const { return keys().now()->keys.front().id(); }
  bool is_settled() const { return keys().now()->is_settled(); }
  void settle() const {
    REQUIRE(test::poll_until([this] { return is_settled(); }, patience));
  }

  bool holds(const std::string& bytes) const {
    for (const auto& each : fs::recursive_directory_iterator(folder.path())) {
      std::ostringstream all;
      if (each.is_regular_file())
        all << std::ifstream(each.path()).rdbuf();
      if (all.str().contains(bytes))
        return true;
    }
    return false;
  }

  /// Replaces the first value by what `change` makes of it and the second,
  /// through RocksDB, whose checksums are right afterwards.
  template <class Change>
  void rewrite(sealed_family which, const Change& change) {
    on.reset();
    const bool is_log = which == sealed_family::log;
    stop_notes notes;
    const auto raw = database::open(
        {}, {.directory = folder.path() / (is_log ? "db" : "tables"),
             .notes = notes,
             .name = stop_notes::database::log});
    REQUIRE(raw.has_value());
    auto& db = (*raw)->db();
    auto* family = is_log ? (*raw)->raft_log() : (*raw)->state();
    const auto first =
        is_log ? codec::log_key(group, log_index{1}) : row_key_of("a");
    const auto second =
        is_log ? codec::log_key(group, log_index{2}) : row_key_of("b");
    std::string value;
    std::string other;
    REQUIRE(db.Get({}, family, first, &value).ok());
    REQUIRE(db.Get({}, family, second, &other).ok());
    change(value, other);
    REQUIRE(db.Put({}, family, first, value).ok());
  }

  test::temporary_directory folder;
  engine_options options;
  std::atomic<int> failures{0};
  std::unique_ptr<engine> on;
};

TEST_CASE("a key file's faults are named by line, without its keys") {
  const auto key = encode(base64::plain, one.bytes);
  const auto other = encode(base64::plain, two.bytes);
  const auto ring =
      parse_key_ring("# ours\r\n\r\n\tb :" + other + " # new\r\na: " + key);
  REQUIRE(ring.has_value());
  CHECK(ring->at(0).name == "b");
  CHECK(ring->at(1).bytes == one.bytes);
  CHECK(parse_key_ring("b: " + other + " # new\ra: " + key).value().size()
        == 2);
  refused(parse_key_ring(" \n# none"), errc::invalid_argument, "has no key");
  for (const auto& line : {key, key + ": a", "a: " + key.substr(4),
                           "a: " + key + " x", "b: " + key, "a: " + other}) {
    const auto bad = parse_key_ring("b: " + other + "\n\n" + line);
    refused(bad, errc::invalid_argument, "line 3: ");
    CHECK(!bad.error().message.contains(key.substr(4, 8)));
  }
}

TEST_CASE("a value opens only whole, at its place and in its directory") {
  const sealing_key key(one, "here");
  // Made with another implementation: the format is what the header says.
  const auto stored =
      decode(base64::url,
             "va_StnaS_wx2LxwMphEzxWM3RHWNRjyxu_Lmpml_8YJNr-WXBCrQ6nwGBShM")
          .value();
  std::string out;
  REQUIRE(key.open(out, "place", stored));
  CHECK(out == "value");
  CHECK(!key.open(out, "other", stored));
  CHECK(!sealing_key(one, "there").open(out, "place", stored));
  for (std::size_t at = 0; at < stored.size(); ++at) {
    auto changed = stored;
    changed[at] ^= 1;
    CHECK(!key.open(out, "place", changed));
    CHECK(!key.open(out, "place", stored.substr(0, at)));
  }
  std::string again;
  key.seal(out, "place", "value");
  key.seal(again, "place", "value");
  CHECK(out != again);
}

TEST_CASE_FIXTURE(sealed_disk, "plain bytes and old keys leave the files") {
  fill({});
  CHECK(holds(password));
  must(open({one}));
  settle();
  CHECK(!holds(password));
  check_whole();
  const raft::append_batch batch{group, {}, {make_entry(3, 1, "unflushed")}};
  must(on->logs().append({&batch, 1}));
  const auto old = newest_id();
  CHECK(holds(old));
  refused(on->sealing()->renew({two}), errc::failed_precondition, "key one");
  must(on->sealing()->renew({two, one}));
  settle();
  CHECK(!holds(old));
  must(open({two}));
  check_whole();
}

TEST_CASE_FIXTURE(sealed_disk, "an import and an export outlast a new key") {
  fill({one});
  const auto old = newest_id();
  const partition_id copy{4};
  auto from = on->tables().export_group(group).value();
  auto to = on->tables().import_group(copy);
  must(on->sealing()->renew({two, one}));
  put("a", "newer");
  CHECK(keys().has_earlier_users());
  must(from->read({}, [&](table_id table, auto key, auto value) {
    return to->add(table, key, value).has_value();
  }));
  from.reset();
  CHECK(keys().has_earlier_users());
  must(to->finish({{term_id{1}, log_index{2}}, {}}));
  CHECK(!holds(password));
  to.reset();
  settle();
  CHECK(!holds(old));
  must(open({two}));
  CHECK(on->tables().reader(copy)->get(rows, "a") == password);
  CHECK(on->tables().imported(copy).value().last.index.value == 2);
}

TEST_CASE_FIXTURE(sealed_disk, "a key is needed while a reader sees its rows") {
  fill({one});
  const auto old = newest_id();
  auto reader = on->tables().reader(group);
  put("a", "newer");
  must(on->sealing()->renew({two, one}));
  // Two entries, two rows and the applied position.
  REQUIRE(test::poll_until([this] { return keys().resealed >= 5; }, patience));
  CHECK(reader->get(rows, "a") == password);
  CHECK(!is_settled());
  reader.reset();
  settle();
  CHECK(!holds(old));
}

TEST_CASE_FIXTURE(sealed_disk, "a value that was tampered with is data_loss") {
  std::function<void(std::string&, const std::string&)> change;
  SUBCASE("changed") {
    change = [](auto& value, const auto&) { value[40] ^= 1; };
  }
  SUBCASE("swapped") {
    change = [](auto& value, const auto& other) { value = other; };
  }
  SUBCASE("plain") {
    change = [](auto& value, const auto&) {
      codec::encode_entry_head(value, make_entry(1, 1, ""));
    };
  }
  fill({one});
  rewrite(sealed_family::log, change);
  rewrite(sealed_family::tables, change);
  must(open({one}));
  refused(on->logs().load(group), errc::data_loss, broken_seal);
  auto& tables = on->tables();
  const auto all = [](auto...) { return true; };
  refused(test::export_rows(tables, group, all), errc::data_loss, broken_seal);
  CHECK_THROWS_AS(tables.reader(group)->get(rows, "a"), state_error);
  CHECK_THROWS_AS(tables.reader(group)->scan(rows, "", all), state_error);
  CHECK_THROWS_AS(test::begin(tables, group)->get(rows, "a"), state_error);
  CHECK(tables.reader(group)->get(rows, "b") == "");
  // A new key does not make it good.
  must(on->sealing()->renew({two, one}));
  REQUIRE(test::poll_until([this] { return failures > 0; }, patience));
  CHECK(!is_settled());
  refused(on->logs().load(group), errc::data_loss, broken_seal);
}

TEST_CASE_FIXTURE(sealed_disk, "the note cannot let plain values in again") {
  fill({one});
  auto text = on->directory().load_note("SEALS").value().value();
  text.replace(text.find("\nsealed\n"), 8, "\nplain\n");
  must(on->directory().store_note("SEALS", text));
  refused(open({one}), errc::data_loss, "was tampered with");
  fs::remove(folder.path() / "SEALS");
  refused(open({one}), errc::data_loss, "is missing");
  refused(open({}), errc::data_loss, "is missing");
}

TEST_CASE("sealing resumes after a disk failure and a power loss") {
  key_ring before;
  SUBCASE("of plain values") {
    before = {};
  }
  SUBCASE("with a new key") {
    before = {one};
  }
  bool has_failed = true;
  for (std::uint64_t nth = 1; has_failed; ++nth) {
    CAPTURE(nth);
    const auto fault = make_fault_environment();
    sealed_disk disk;
    disk.fill(before);
    const auto old = before.empty() ? password : disk.newest_id();
    disk.options.environment = [&] { return fault.environment; };
    must(disk.open({one}));
    fault.disk->fail(disk_call::sync, nth, disk_fault::io_error);
    must(disk.on->sealing()->renew({two, one}));
    REQUIRE(test::poll_until(
        [&] { return disk.failures > 0 || disk.is_settled(); }, patience));
    has_failed = !fault.disk->waits(disk_call::sync);
    fault.disk->power_off(unsynced::torn, nth);
    disk.options.environment = {};
    must(disk.open({two, one}));
    disk.settle();
    CHECK(!disk.holds(old));
    must(disk.open({two}));
    disk.check_whole();
  }
}

TEST_CASE_FIXTURE(sealed_disk, "a disk without room only delays sealing") {
  const auto fault = make_fault_environment();
  options.environment = [fault] { return fault.environment; };
  fill({one});
  // Enough for flushes, not for a compaction.
  fault.disk->limit_space(3 << 20);
  must(on->sealing()->renew({two, one}));
  REQUIRE(test::poll_until([this] { return failures > 0; }, patience));
  CHECK(!on->failure().has_value());
  put("c", "is taken");
  fault.disk->lift_limit();
  must(on->sealing()->renew({two, one}));
  settle();
  check_whole();
}

} // namespace
} // namespace muster::storage
