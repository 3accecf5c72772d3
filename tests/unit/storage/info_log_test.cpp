// RocksDB's own log on a disk that takes nothing.
#include <sys/resource.h>

#include <csignal>
#include <fstream>
#include <memory>
#include <string>

#include <doctest/doctest.h>

#include "storage/rocksdb/wal_file_system.hpp"
#include "tests/harness/support/temporary_directory.hpp"

TEST_CASE("lines of RocksDB's log that do not fit are lost, and no more") {
  const muster::test::temporary_directory folder;
  const auto path = folder.path() / "LOG";
  muster::storage::wal_file_system files{rocksdb::FileSystem::Default()};
  std::shared_ptr<rocksdb::Logger> log;
  REQUIRE(files.NewLogger(path.string(), {}, &log, nullptr).ok());

  rlimit usual{};
  REQUIRE(getrlimit(RLIMIT_FSIZE, &usual) == 0);
  const rlimit no_room{0, usual.rlim_max};
  const auto handler = std::signal(SIGXFSZ, SIG_IGN);
  const auto limited = setrlimit(RLIMIT_FSIZE, &no_room);
  rocksdb::Error(log, "lost");
  REQUIRE(setrlimit(RLIMIT_FSIZE, &usual) == 0);
  std::signal(SIGXFSZ, handler);
  REQUIRE(limited == 0);

  rocksdb::Error(log, "kept");
  CHECK(log->Close().ok());
  std::ifstream written(path);
  std::string line;
  std::getline(written, line);
  CHECK(line.ends_with("kept"));
}
