#include <doctest/doctest.h>

#include <chrono>
#include <filesystem>
#include <fstream>
#include <sstream>

#include <spdlog/spdlog.h>

#include "actors/node/settings/logging.hpp"
#include "tests/unit/actors/node/settings/temp_file.hpp"

using namespace muster;
using test::temp_file;

namespace {

std::vector<std::string> lines_of(const std::string& path) {
  std::ifstream file(path);
  std::vector<std::string> lines;
  for (std::string line; std::getline(file, line);)
    lines.push_back(line);
  return lines;
}

/// Gives the test program its own logger back.
struct keep_logger {
  std::shared_ptr<spdlog::logger> kept = spdlog::default_logger();
  ~keep_logger() { spdlog::set_default_logger(kept); }
};

} // namespace

TEST_CASE("JSON lines keep any bytes in one string") {
  const keep_logger restore;
  const temp_file file(".log", "");
  REQUIRE(logging::start({.level = "info", .format = "json",
                          .file = file.path()}));
  spdlog::info("quote \" backslash \\ line\nend \x01");
  spdlog::debug("not shown");
  logging::flush();
  const auto lines = lines_of(file.path());
  REQUIRE(lines.size() == 1);
  CHECK(lines[0].starts_with(R"({"time":"20)"));
  CHECK(lines[0].find(R"("level":"info")") != std::string::npos);
  CHECK(lines[0].ends_with(
    R"("message":"quote \" backslash \\ line\u000aend \u0001"})"));
}

TEST_CASE("plain lines stay one line each; the level changes while running") {
  const keep_logger restore;
  const temp_file file(".log", "");
  REQUIRE(logging::start({.level = "error", .format = "plain",
                          .file = file.path()}));
  CHECK(logging::level() == "error");
  spdlog::info("not shown");
  REQUIRE(logging::set_level("debug"));
  CHECK(logging::level() == "debug");
  spdlog::debug("forged\n2026-01-01 entry");
  logging::flush();
  const auto lines = lines_of(file.path());
  REQUIRE(lines.size() == 1);
  CHECK(lines[0].ends_with("debug   forged 2026-01-01 entry"));
  REQUIRE(logging::set_level("info"));
}

TEST_CASE("lines are UTF-8, whatever was cut off or came from outside") {
  const keep_logger restore;
  for (const std::string format : {"plain", "json"}) {
    CAPTURE(format);
    const temp_file file(".log", "");
    REQUIRE(logging::start({.level = "info", .format = format,
                            .file = file.path()}));
    spdlog::info("{}", "中\xD6|" + std::string{"中"}.substr(0, 2));
    logging::flush();
    const auto lines = lines_of(file.path());
    REQUIRE(lines.size() == 1);
    CHECK(lines[0].contains("中\uFFFD|\uFFFD"));
  }
}

TEST_CASE("bad log settings are errors") {
  const keep_logger restore;
  const temp_file no_folder(".log", "");
  CHECK(!logging::set_level("loud"));
  CHECK(!logging::start({.level = "info", .format = "plain",
                         .file = no_folder.path() + "/x.log"}));
}

TEST_CASE("log files that were moved away are opened again") {
  const keep_logger restore;
  const temp_file file(".log", "");
  settings::log_group options{.level = "info", .format = "plain",
                              .file = file.path()};
  REQUIRE(logging::start(options));
  spdlog::info("first");
  const auto moved = file.path() + ".1";
  std::filesystem::rename(file.path(), moved);
  options.format = "json";
  REQUIRE(logging::reopen(options));
  spdlog::info("second");
  logging::flush();
  CHECK(lines_of(moved).size() == 1);
  const auto fresh = lines_of(file.path());
  REQUIRE(fresh.size() == 1);
  CHECK(fresh[0].ends_with(R"("message":"second"})"));
  // What cannot be opened changes nothing.
  options.file = file.path() + "/x.log";
  CHECK_FALSE(logging::reopen(options));
  spdlog::info("third");
  logging::flush();
  CHECK(lines_of(file.path()).size() == 2);
  std::filesystem::remove(moved);
}

TEST_CASE("lines of level debug are bounded, all others are not") {
  const keep_logger restore;
  const temp_file file(".log", "");
  REQUIRE(logging::start({.level = "debug", .format = "plain",
                          .file = file.path()}));
  constexpr std::size_t many = 20'000;
  const auto begun = std::chrono::steady_clock::now();
  for (std::size_t i = 0; i < many; ++i)
    spdlog::debug("detail");
  for (std::size_t i = 0; i < many; ++i)
    spdlog::info("news");
  const auto seconds = std::chrono::ceil<std::chrono::seconds>(
    std::chrono::steady_clock::now() - begun);
  REQUIRE(logging::set_level("info"));
  logging::flush();
  std::size_t details = 0;
  std::size_t news = 0;
  for (const auto& line : lines_of(file.path())) {
    details += line.ends_with("detail") ? 1 : 0;
    news += line.ends_with("news") ? 1 : 0;
  }
  CHECK(news == many);
  CHECK(details >= 1'000);
  CHECK(details <= 1'000 * (static_cast<std::size_t>(seconds.count()) + 1));
}
