// Records on the real file system, whole and damaged.
#include <fcntl.h>
#include <sys/resource.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <iterator>
#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "storage/descriptors/descriptor_reserve.hpp"
#include "storage/journal/generations.hpp"
#include "tests/harness/support/temporary_directory.hpp"

using namespace muster;
using storage::generations;

namespace {

namespace fs = std::filesystem;
using texts = std::vector<std::string>;

std::unique_ptr<generations> open(const fs::path& directory) {
  auto opened = generations::open(directory);
  REQUIRE(opened);
  return std::move(*opened);
}

texts records(const fs::path& directory) {
  texts out;
  open(directory)->read([&](std::string_view r) { out.emplace_back(r); });
  return out;
}

fs::path only_file(const fs::path& directory) {
  texts names;
  for (const auto& each : fs::directory_iterator(directory))
    names.push_back(each.path().string());
  REQUIRE(names.size() == 1);
  return names.front();
}

std::string content(const fs::path& file) {
  std::ifstream in(file, std::ios::binary);
  return {std::istreambuf_iterator<char>(in), {}};
}

void put(const fs::path& file, const std::string& bytes) {
  std::ofstream(file, std::ios::binary) << bytes;
}

/// Of several sizes, an empty one among them.
texts some_records() {
  texts out;
  for (std::size_t n = 0; n < 12; ++n)
    out.push_back(std::string(n * n * 3, static_cast<char>('a' + n)));
  return out;
}

void write(generations& to, const texts& all) {
  for (const auto& one : all)
    to.add(one);
  REQUIRE(to.flush());
}

/// While it lives, no descriptor can be had but from the reserve.
class no_descriptors {
public:
  no_descriptors() {
    REQUIRE(getrlimit(RLIMIT_NOFILE, &before_) == 0);
    // Few enough to be used up; those in use may have higher numbers.
    constexpr rlim_t few = 400;
    REQUIRE(before_.rlim_max > few);
    REQUIRE(storage::descriptor_reserve::keep(before_.rlim_max - few));
    for (int fd = 0; (fd = ::open("/dev/null", O_RDONLY | O_CLOEXEC)) >= 0;)
      taken_.push_back(fd);
  }
  ~no_descriptors() {
    for (const int fd : taken_)
      ::close(fd);
    CHECK(storage::descriptor_reserve::keep(0));
    CHECK(setrlimit(RLIMIT_NOFILE, &before_) == 0);
  }
  no_descriptors(const no_descriptors&) = delete;
  no_descriptors& operator=(const no_descriptors&) = delete;

private:
  rlimit before_{};
  std::vector<int> taken_;
};

/// `some` is `all` without some of them.
bool is_part(const texts& some, const texts& all) {
  auto at = all.begin();
  for (const auto& one : some) {
    at = std::find(at, all.end(), one);
    if (at++ == all.end())
      return false;
  }
  return true;
}

} // namespace

TEST_CASE("records: a later process reads them and appends to them") {
  const test::temporary_directory place;
  const auto directory = place.path() / "a" / "records";
  const auto all = some_records();
  CHECK(records(directory).empty());
  write(*open(directory), all);
  CHECK(records(directory) == all);
  write(*open(directory), {"one more"});
  auto more = all;
  more.emplace_back("one more");
  CHECK(records(directory) == more);
}

TEST_CASE("records: what is not flushed is not promised, nor is it damage") {
  const test::temporary_directory place;
  const auto all = some_records();
  auto one = open(place.path());
  write(*one, all);
  one->add("in memory");
  one.reset();
  CHECK(records(place.path()) == all);
}

TEST_CASE("records: starting over replaces everything, at once") {
  const test::temporary_directory place;
  auto one = open(place.path());
  write(*one, some_records());
  const auto before = only_file(place.path());
  one->start_over();
  // More than is held in memory, so that a part is in the new file already.
  const texts large(3, std::string(200'000, 'x'));
  for (const auto& each : large)
    one->add(each);
  CHECK(records(place.path()) == some_records());
  REQUIRE(one->flush());
  CHECK(records(place.path()) == large);
  CHECK(only_file(place.path()) != before);
  write(*one, {"behind"});
  CHECK(records(place.path()).size() == 4);
}

TEST_CASE("records: a crash during a rewrite keeps the old records") {
  const test::temporary_directory place;
  write(*open(place.path()), some_records());
  auto dies = open(place.path());
  dies->start_over();
  dies->add(std::string(300'000, 'x'));
  dies.reset();
  CHECK(records(place.path()) == some_records());
  // Its leftovers go with the next generation.
  auto next = open(place.path());
  next->start_over();
  write(*next, {"new"});
  CHECK(records(place.path()) == texts{"new"});
  only_file(place.path());
}

TEST_CASE("records: cut off anywhere, all before the cut are there") {
  const test::temporary_directory place;
  const auto all = some_records();
  // A fixed mark, because a random one may complete the torn record below.
  put(place.path() / "instances-1-123456789abcdef0", "");
  write(*open(place.path()), all);
  const auto file = only_file(place.path());
  const auto whole = content(file);
  std::size_t end = 0;
  std::size_t complete = 0;
  for (std::size_t cut = 0; cut <= whole.size(); ++cut) {
    put(file, whole.substr(0, cut));
    while (complete < all.size() && end + 16 + all[complete].size() <= cut)
      end += 16 + all[complete++].size();
    const auto found = records(place.path());
    CHECK(found.size() == complete);
    CHECK(is_part(found, all));
  }
  // And what is written behind the torn end counts.
  put(file, whole.substr(0, whole.size() - 1));
  write(*open(place.path()), {"later"});
  const auto found = records(place.path());
  REQUIRE(found.size() == all.size());
  CHECK(found.back() == "later");
}

TEST_CASE("records: a mark that completes a torn record still starts one") {
  const std::string mark = "abcdefgh";
  for (std::size_t torn = 1; torn < mark.size(); ++torn) {
    CAPTURE(torn);
    const test::temporary_directory place;
    const auto file = place.path() / "instances-1-6867666564636261";
    put(file, "");
    const auto first = "ends with " + mark.substr(0, torn);
    write(*open(place.path()), {first});
    REQUIRE(content(file).starts_with(mark));
    fs::resize_file(file, fs::file_size(file) - torn);
    write(*open(place.path()), {"later"});
    CHECK(records(place.path()) == texts{first, "later"});
  }
}

TEST_CASE("records: one wrong byte anywhere costs one record") {
  const test::temporary_directory place;
  const auto all = some_records();
  write(*open(place.path()), all);
  const auto file = only_file(place.path());
  const auto whole = content(file);
  for (std::size_t at = 0; at < whole.size(); ++at)
    for (const unsigned flip : {0x01U, 0x80U, 0xFFU}) {
      auto bytes = whole;
      bytes[at] =
          static_cast<char>(static_cast<unsigned char>(bytes[at]) ^ flip);
      put(file, bytes);
      const auto found = records(place.path());
      CHECK(found.size() == all.size() - 1);
      CHECK(is_part(found, all));
    }
}

TEST_CASE("records: zeros, noise and other files are no records") {
  const test::temporary_directory place;
  write(*open(place.path()), some_records());
  const auto file = only_file(place.path());
  put(file, std::string(100'000, '\0'));
  CHECK(records(place.path()).empty());
  put(file, "");
  CHECK(records(place.path()).empty());
  for (const auto* name : {"instances-", "instances-7", "instances-x-1",
                           "instances-99-zz", "instances-9-1.new", "notes"})
    put(place.path() / name, "noise");
  write(*open(place.path()), {"one"});
  CHECK(records(place.path()) == texts{"one"});
  fs::remove(file);
  fs::create_directory(file);
  CHECK(records(place.path()).empty());
}

TEST_CASE("records: client data cannot forge a record") {
  const test::temporary_directory place;
  write(*open(place.path()), {"secret"});
  const auto bytes = content(only_file(place.path()));
  // The bytes of a record of another file, sent by a client and then exposed.
  const test::temporary_directory other;
  write(*open(other.path()), {"head", "text " + bytes + " text", "tail"});
  const auto file = only_file(other.path());
  auto damaged = content(file);
  damaged[16 + 4 + 16] ^= 1;
  put(file, damaged);
  CHECK(records(other.path()) == texts{"head", "tail"});
}

TEST_CASE("records: after an error only starting over helps") {
  const test::temporary_directory place;
  const auto directory = place.path() / "records";
  auto one = open(directory);
  write(*one, {"a"});
  one->start_over();
  fs::remove_all(directory); // nothing can be made there
  one->add("b");
  CHECK(!one->flush());
  one->add("c");
  CHECK(!one->flush());
  fs::create_directory(directory);
  one->start_over();
  write(*one, {"d"});
  CHECK(records(directory) == texts{"d"});
}

TEST_CASE("records: writing and removal work without free descriptors") {
  const test::temporary_directory place;
  auto one = open(place.path());
  write(*one, {"old"});
  SUBCASE("a new file takes the place of the old one") {
    {
      const no_descriptors here;
      one->start_over();
      one->add("new");
      CHECK(one->flush());
    }
    CHECK(records(place.path()) == texts{"new"});
    only_file(place.path());
  }
  SUBCASE("after an error nothing is left") {
    one->start_over();
    // Enough to be written at once, to a file that then gets lost.
    one->add(std::string(300'000, 'x'));
    for (const auto& each : fs::directory_iterator(place.path()))
      if (each.path().extension() == ".new")
        fs::remove(each.path());
    {
      const no_descriptors here;
      CHECK(!one->flush());
    }
    CHECK(fs::is_empty(place.path()));
  }
}

TEST_CASE("records: a place that is no directory is refused") {
  const test::temporary_directory place;
  put(place.path() / "file", "");
  CHECK(!generations::open(place.path() / "file"));
}
