// Older copies of a member's data directory.
#include <doctest/doctest.h>

#include <string>

#include "actors/core/cluster/directory_age.hpp"

using namespace muster;
using cluster::check_age;
using cluster::note_age;

namespace {

/// Data directories, with the process that has them.
struct directory {
  std::string incarnation = "one";
  pb::DirectoryAge age{};
  std::uint64_t process = 0;

  directory& used_by(std::uint64_t who) {
    process = who;
    return older();
  }
  directory& older() {
    cluster::advance_age(age, process);
    return *this;
  }
  pb::PeerHello hello() const {
    pb::PeerHello out;
    out.set_from(7);
    out.set_incarnation(incarnation);
    if (process != 0)
      *out.mutable_age() = age;
    out.mutable_address()->set_host("10.0.0.7");
    out.mutable_address()->set_http_port(8848);
    return out;
  }
};

} // namespace

TEST_CASE("directory age: a directory behind its reported age is a copy") {
  directory original;
  original.used_by(1).older();
  const auto copy = original;
  const auto before = original.older().hello();
  original.older();
  pb::KnownDirectories known;
  CHECK(check_age(known, original.hello()));
  CHECK(note_age(known, original.hello()));
  CHECK_FALSE(note_age(known, original.hello()));
  CHECK(check_age(known, original.hello()));
  CHECK_MESSAGE(check_age(known, before), "said before, heard after");
  CHECK(check_age(known, directory{original}.older().hello()));
  CHECK(check_age(known, directory{original}.used_by(2).hello()));
  CHECK(check_age(known, directory{original}.used_by(2).used_by(3).hello()));
  CHECK_MESSAGE(check_age(known, directory{"two"}.used_by(2).hello()),
                "another directory");
  CHECK_MESSAGE(check_age(known, directory{}.hello()), "does not count");

  CHECK_FALSE_MESSAGE(check_age(known, copy.hello()),
                      "a machine set back while it ran");
  auto started = copy;
  for (std::uint64_t process = 2; process < 40; ++process) {
    CAPTURE(process);
    CHECK_FALSE(check_age(known, started.used_by(process).hello()));
    for (int i = 0; i < 200; ++i)
      started.older();
    CHECK_FALSE(check_age(known, started.hello()));
  }
  const auto refused = check_age(known, started.hello());
  REQUIRE_FALSE(refused);
  for (const auto* word : {"10.0.0.7:8848 was started with an older copy",
                           "member remove", "member add"})
    CHECK_MESSAGE(refused.error().message.find(word) != std::string::npos,
                  refused.error().message);
}

TEST_CASE("directory age: two processes with one directory's copies") {
  directory original;
  original.used_by(1);
  auto copy = original;
  pb::KnownDirectories known;
  CHECK(note_age(known, original.used_by(2).hello()));
  CHECK_FALSE(check_age(known, copy.used_by(3).hello()));
}

TEST_CASE("directory age: a member that was started often is admitted") {
  directory original;
  pb::KnownDirectories known;
  CHECK(note_age(known, original.used_by(1).hello()));
  for (std::uint64_t process = 2; process < 200; ++process)
    original.used_by(process);
  CHECK(original.age.before_size() < 100);
  CHECK(check_age(known, original.hello()));
}

TEST_CASE(
    "directory age: the highest is kept, of the directory that is there") {
  directory original;
  pb::KnownDirectories known;
  const auto first = original.used_by(1).hello();
  CHECK(note_age(known, first));
  CHECK(note_age(known, original.used_by(2).hello()));
  CHECK_FALSE(note_age(known, first));
  CHECK_FALSE(note_age(known, directory{}.hello()));
  REQUIRE(known.members_size() == 1);
  CHECK(known.members(0).last().age() == 2);
  CHECK(known.members(0).last().process() == 2);
  CHECK(note_age(known, directory{"two"}.used_by(4).hello()));
  REQUIRE(known.members_size() == 1);
  CHECK(known.members(0).last().age() == 1);
  CHECK_FALSE(check_age(known, directory{"two"}.used_by(5).hello()));
}

TEST_CASE("directory age: a member's command set is stored with its age") {
  directory member;
  pb::KnownDirectories known;
  auto hello = member.used_by(1).hello();
  REQUIRE(note_age(known, hello));
  // As after an upgrade from a release that stored only the age.
  hello.set_command_set(6);
  CHECK(note_age(known, hello));
  CHECK_FALSE(note_age(known, hello));
  CHECK(known.members(0).command_set() == 6);
  hello = member.used_by(2).hello();
  hello.set_command_set(5);
  CHECK(note_age(known, hello));
  CHECK(known.members(0).command_set() == 5);
}
