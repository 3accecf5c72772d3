// The active command set in IDENTITY, and directories that are only read.
#include <doctest/doctest.h>

#include <filesystem>
#include <fstream>
#include <iterator>
#include <map>
#include <string>

#include "actors/core/base/error_reason.hpp"
#include "actors/core/model/command_set.hpp"
#include "actors/core/model/table.hpp"
#include "tests/unit/storage/node_disk.hpp"

namespace muster::storage {
namespace {

namespace fs = std::filesystem;

constexpr partition_id group{1};
constexpr auto newest = model::newest_commands;

std::string content_of(const fs::path& file) {
  std::ifstream in{file};
  return {std::istreambuf_iterator<char>{in}, {}};
}

std::map<fs::path, std::string> files_in(const fs::path& directory) {
  std::map<fs::path, std::string> out;
  for (const auto& each : fs::recursive_directory_iterator{directory})
    out[each.path()] = each.is_regular_file() ? content_of(each.path()) : "";
  return out;
}

result<void> import_set(engine& into, std::uint64_t set) {
  const auto rows = into.tables().import_group(group);
  if (auto done =
          rows->add(model::active_set_table, "active", key_codec::encode(set));
      !done)
    return done;
  return rows->finish({{term_id{1}, log_index{5}}, {}});
}

} // namespace

TEST_CASE("a directory changes its format only when a recorded set is used") {
  node_disk node(std::size_t{1} << 20, files_of::machine);
  const auto identity = node.tables().parent_path() / "IDENTITY";
  node.open();
  auto batch = node.on().tables().begin();
  batch->of(group).put(table_id::config, "key", "value");
  REQUIRE(batch->commit());
  CHECK(content_of(identity).contains("\nformat 1\n"));
  SUBCASE("by a command") {
    model::activate_set(batch->of(group), newest);
    REQUIRE(batch->commit());
  }
  SUBCASE("by a snapshot or an archive") {
    REQUIRE(import_set(node.on(), newest));
  }
  batch.reset();
  CHECK(node.on().tables().active_command_set() == newest);
  CHECK(content_of(identity).contains("\nformat 3\n"));
  node.die();
  node.open();
  CHECK(node.on().tables().active_command_set() == newest);
  CHECK(!node.on().directory().is_sealed().value());
}

TEST_CASE("the command set and encryption are recorded in either order") {
  const test::temporary_directory folder;
  const data_dir_options options{folder.path(), {node_id{1}, "a"}, {}, {}, {}};
  SUBCASE("encrypted first") {
    const auto directory = data_dir::open(options);
    REQUIRE(directory->mark_sealed());
    REQUIRE(directory->mark_command_set(newest));
  }
  SUBCASE("encrypted at a later start") {
    REQUIRE(data_dir::open(options)->mark_command_set(newest));
    REQUIRE(data_dir::open(options)->mark_sealed());
  }
  const auto directory = data_dir::open(options);
  CHECK(directory->is_sealed().value());
  CHECK(directory->owner().command_set == newest);
}

TEST_CASE("data of a newer command set is refused, and nothing changes") {
  node_disk node(std::size_t{1} << 20, files_of::machine);
  const auto path = node.tables().parent_path();
  node.open();
  const auto imported = import_set(node.on(), newest + 1);
  REQUIRE(!imported);
  CHECK(imported.error().reason == error_reason::newer_command_set);
  CHECK(node.on().tables().applied(group).value() == raft::log_position{});
  CHECK(content_of(path / "IDENTITY").contains("\nformat 1\n"));

  REQUIRE(node.on().directory().mark_command_set(newest + 1));
  node.close();
  const auto before = files_in(path);
  const auto opened = node.try_open();
  REQUIRE(!opened);
  CHECK(opened.error().reason == error_reason::newer_command_set);
  CHECK((files_in(path) == before));
}

TEST_CASE("a directory that is only read keeps every byte") {
  node_disk node(std::size_t{1} << 20, files_of::machine);
  engine_options options;
  options.data.directory = node.tables().parent_path();
  options.data.read_only = true;
  node.open();
  const raft::append_batch written{group,
                                   raft::hard_state{term_id{1}, node_id{}},
                                   {make_entry(1, 1, "one")}};
  REQUIRE(node.on().logs().append({&written, 1}));
  CHECK(engine::open(options).error().code == errc::unavailable);
  node.die();
  // The start of a record that a power loss interrupted.
  for (const auto& [file, bytes] : files_in(node.database()))
    if (file.extension() == ".log" && bytes.contains("one")) {
      std::fstream wal(file, std::ios::in | std::ios::out | std::ios::binary);
      wal.seekp(static_cast<std::streamoff>(bytes.rfind("one") + 3));
      wal << std::string("\1\2\3\4\5\0\1torn!", 12);
    }
  fs::remove(options.data.directory / "LOCK");
  const auto before = files_in(options.data.directory);
  {
    const auto opened = engine::open(options);
    REQUIRE_MESSAGE(opened.has_value(), opened.error().message);
    CHECK((*opened)->logs().load(group).value().last == log_index{1});
  }
  CHECK((files_in(options.data.directory) == before));
}

} // namespace muster::storage
