#include <doctest/doctest.h>

#include <fstream>
#include <iterator>

#include "storage/journal/line_file.hpp"
#include "tests/harness/support/temporary_directory.hpp"

using namespace muster;
using namespace muster::test;
using storage::line_file;

namespace {

std::string text_of(const std::filesystem::path& file) {
  std::ifstream in(file);
  return {std::istreambuf_iterator<char>(in), {}};
}

} // namespace

TEST_CASE("line file: full files are rotated, and the oldest is removed") {
  const temporary_directory place;
  const auto path = place.path() / "log" / "audit.log";
  const auto older = [&](const char* n) { return path.string() + n; };
  {
    line_file out({.path = path, .bytes_max = 8, .files_max = 3});
    REQUIRE(out.write("one\n"));
    REQUIRE(out.write("two\n"));
    CHECK(text_of(path) == "one\ntwo\n");
    REQUIRE(out.write("three\n"));
    CHECK(text_of(older(".1")) == "one\ntwo\n");
  }
  // A group is divided between lines; a line of its own may be too long.
  line_file out({.path = path, .bytes_max = 8, .files_max = 3});
  REQUIRE(out.write("a\nb\nlonger than all\nc\n"));
  CHECK(text_of(path) == "c\n");
  CHECK(text_of(older(".1")) == "longer than all\n");
  CHECK(text_of(older(".2")) == "b\n");
  CHECK_FALSE(std::filesystem::exists(older(".3")));
}

TEST_CASE("line file: a single file starts over when full") {
  const temporary_directory place;
  const auto path = place.path() / "audit.log";
  line_file out({.path = path, .bytes_max = 4, .files_max = 1});
  REQUIRE(out.write("one\ntwo\n"));
  CHECK(text_of(path) == "two\n");
  CHECK_FALSE(std::filesystem::exists(path.string() + ".1"));
}

TEST_CASE("line file: another program may move it away") {
  const temporary_directory place;
  const auto path = place.path() / "audit.log";
  line_file out({.path = path});
  REQUIRE(out.write("one\n"));
  std::filesystem::rename(path, place.path() / "moved");
  REQUIRE(out.write("two\n"));
  CHECK(text_of(place.path() / "moved") == "one\n");
  CHECK(text_of(path) == "two\n");
}

TEST_CASE("line file: a failed open is reported and retried") {
  const temporary_directory place;
  const auto path = place.path() / "audit.log";
  std::filesystem::create_directory(path);
  line_file out({.path = path});
  const auto refused = out.write("one\n");
  REQUIRE_FALSE(refused.has_value());
  CHECK(refused.error().message.contains(path.string()));
  std::filesystem::remove(path);
  REQUIRE(out.write("two\n"));
  CHECK(text_of(path) == "two\n");
}
