#pragma once

#include <doctest/doctest.h>

#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "storage/fault/fault_environment.hpp"
#include "storage/rocksdb/engine.hpp"
#include "tests/harness/support/poll.hpp"
#include "tests/harness/support/temporary_directory.hpp"

namespace muster::storage {

/// Opening a disk is ten times slower under a sanitizer, so long series run in
/// full there only with `--long`. The release build always runs them in full.
inline bool runs_sample() {
  const char* is_long = std::getenv("MUSTER_TEST_LONG");
  return test::is_sanitized && (is_long == nullptr || *is_long != '1');
}

/// Whose calls the engine makes.
enum class files_of : std::uint8_t {
  fault_disk, ///< one that fails and forgets when told
  machine     ///< as in the server
};

/// A data directory and the engine on it.
class node_disk {
public:
  explicit node_disk(std::size_t write_buffer_bytes = std::size_t{1} << 20,
                     files_of files = files_of::fault_disk)
      : files_(files) {
    options_.data = {directory_.path(), {node_id{1}, "test"}, {}, {}, {}};
    options_.write_buffer_bytes = write_buffer_bytes;
  }
  ~node_disk() { close(); }
  node_disk(const node_disk&) = delete;
  node_disk& operator=(const node_disk&) = delete;

  /// `prepare` sees the disk before anything is done with it.
  result<void>
  try_open(const std::function<void(fault_disk&)>& prepare = {}) {
    if (files_ == files_of::fault_disk) {
      fault_ = make_fault_environment();
      options_.environment = [this] { return fault_.environment; };
    }
    if (prepare)
      prepare(*fault_.disk);
    auto opened = engine::open(options_);
    if (!opened)
      return std::unexpected(opened.error());
    engine_ = std::move(*opened);
    return {};
  }
  void open() {
    const auto opened = try_open();
    REQUIRE_MESSAGE(opened.has_value(), opened.error().message);
  }
  void close() {
    engine_.reset();
    fault_.environment.reset();
  }
  void lose_power(unsynced what, std::uint64_t seed) {
    fault_.disk->power_off(what, seed);
    close();
  }

  /// The process dies: what it has written stays, nothing is closed.
  void die() {
    if (files_ == files_of::fault_disk) {
      lose_power(unsynced::lost, 0);
      return;
    }
    namespace fs = std::filesystem;
    const test::temporary_directory left;
    constexpr auto all = fs::copy_options::recursive;
    fs::copy(directory_.path(), left.path(), all);
    close();
    for (const auto& each : fs::directory_iterator{directory_.path()})
      fs::remove_all(each);
    fs::copy(left.path(), directory_.path(), all);
  }

  /// Behind the engine's back another log stands in the place of its own.
  void replace_log(const std::filesystem::path& by) {
    namespace fs = std::filesystem;
    fault_.disk->power_off(unsynced::lost, 0);
    fault_ = make_fault_environment();
    fs::remove_all(database());
    fs::create_directory(database());
    if (!by.empty())
      fs::copy(by, database(), fs::copy_options::recursive);
  }

  /// Applies from the next `open` on.
  void set_has_peers(bool has_peers) {
    options_.has_peers = [has_peers] { return has_peers; };
  }

  engine& on() { return *engine_; }
  fault_disk& disk() { return *fault_.disk; }
  std::filesystem::path database() const { return directory_.path() / "db"; }
  std::filesystem::path tables() const { return directory_.path() / "tables"; }

private:
  files_of files_;
  test::temporary_directory directory_;
  fault_environment fault_;
  engine_options options_;
  std::unique_ptr<engine> engine_;
};

inline raft::entry make_entry(std::uint64_t index, std::uint64_t term,
                              std::string payload) {
  return {term_id{term}, log_index{index}, raft::entry_kind::command,
          std::make_shared<const std::string>(std::move(payload))};
}

} // namespace muster::storage
