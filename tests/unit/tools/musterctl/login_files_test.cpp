// Logins that musterctl keeps, and passwords that it reads.
#include <doctest/doctest.h>

#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <chrono>
#include <fstream>
#include <iterator>
#include <string>
#include <string_view>

#include "tests/harness/support/temporary_directory.hpp"
#include "tools/musterctl/client/login_files.hpp"
#include "tools/musterctl/io/password_input.hpp"

using namespace muster;
using namespace muster::ctl;

namespace {

namespace fs = std::filesystem;

const host_port here{"127.0.0.1", 8848};
const host_port there{"fd00::1", 8848};

mode_t mode_of(const fs::path& path) {
  struct stat is {};
  REQUIRE(stat(path.c_str(), &is) == 0);
  return is.st_mode & 07777;
}

std::size_t files_in(const fs::path& folder) {
  return static_cast<std::size_t>(
      std::distance(fs::directory_iterator(folder), {}));
}

/// What is read of a pipe that holds `text`.
result<std::string> piped(std::string_view text, std::string* rest = nullptr) {
  std::array<int, 2> ends{};
  REQUIRE(pipe(ends.data()) == 0);
  REQUIRE(write(ends[1], text.data(), text.size())
          == static_cast<ssize_t>(text.size()));
  close(ends[1]);
  auto got = read_password("?", ends[0]);
  std::array<char, 100> left{};
  const auto size = read(ends[0], left.data(), left.size());
  if (rest != nullptr && size >= 0)
    rest->assign(left.data(), static_cast<std::size_t>(size));
  close(ends[0]);
  return got;
}

} // namespace

TEST_CASE("musterctl login: a file for each node, only for its owner") {
  const test::temporary_directory at;
  const auto folder = at.path() / "new" / "muster";
  const login_files files(folder);
  CHECK_FALSE(*files.find(here));
  CHECK_FALSE(*files.remove(here));
  REQUIRE(files.save(here, {"nacos", "a.b.c"}));
  REQUIRE(files.save(there, {"shop", "d", "/ca.crt"}));
  CHECK(mode_of(folder) == 0700);
  CHECK(mode_of(folder / "login-127.0.0.1:8848.json") == 0600);
  CHECK(**files.find(here) == saved_login{"nacos", "a.b.c"});
  CHECK(**files.find(there) == saved_login{"shop", "d", "/ca.crt"});
  REQUIRE(files.save(here, {"other", "e", ""}));
  CHECK(**files.find(here) == saved_login{"other", "e", ""});
  CHECK(files_in(folder) == 2);
  CHECK(*files.remove(here));
  CHECK_FALSE(*files.find(here));
  CHECK(*files.find(there));
}

TEST_CASE("musterctl login: one login covers the members that it lists") {
  const test::temporary_directory at;
  const login_files files(at.path());
  const auto token_for = [&](const host_port& node) {
    return files.find_for_cluster(node)->value_or(saved_login{}).token;
  };
  const auto save_earlier = [&](const saved_login& login) {
    REQUIRE(files.save(here, login));
    const auto file = at.path() / "login-127.0.0.1:8848.json";
    fs::last_write_time(file,
                        fs::last_write_time(file) - std::chrono::hours(1));
  };
  const saved_login shared{
      .user = "ann", .token = "new", .members = {"127.0.0.1:8848", "b:1"}};
  REQUIRE(files.save(there, shared));
  CHECK(token_for(here) == "new");
  CHECK(token_for({"127.0.0.1", 8858}).empty());
  save_earlier({"ann", "old"});
  CHECK(token_for(here) == "new");
  save_earlier({"bob", "of-bob"});
  CHECK(token_for(here) == "of-bob");
  save_earlier({"ann", "with-tls", "/ca.crt"});
  CHECK(token_for(here) == "with-tls");
  CHECK(token_for({"b", 1}) == "new");
  REQUIRE(files.forget_member({"b", 1}));
  CHECK(token_for({"b", 1}).empty());
  CHECK(*files.remove(here));
  CHECK(files_in(at.path()) == 0);
}

TEST_CASE("musterctl login: a world-readable folder is made private") {
  const test::temporary_directory at;
  const auto folder = at.path() / "muster";
  fs::create_directory(folder);
  fs::permissions(folder, fs::perms::all);
  const login_files files(folder);
  REQUIRE(files.save(here, {"nacos", "t"}));
  CHECK(mode_of(folder) == 0700);
}

TEST_CASE("musterctl login: a corrupt file is reported and replaced") {
  const test::temporary_directory at;
  const login_files files(at.path());
  for (const char* text : {"", "[1]", "{}", R"({"accessToken":1})"}) {
    CAPTURE(text);
    std::ofstream(at.path() / "login-127.0.0.1:8848.json") << text;
    const auto found = files.find(here);
    REQUIRE_FALSE(found);
    CHECK(found.error().message.contains("musterctl logout"));
  }
  REQUIRE(files.save(here, {"nacos", "t"}));
  CHECK(*files.find(here));
  const login_files nowhere(at.path() / "login-127.0.0.1:8848.json" / "muster");
  CHECK_FALSE(nowhere.save(here, {"nacos", "t"}));
}

TEST_CASE("musterctl: a password through a pipe is its first line") {
  for (const char* text : {"se cret", "se cret\n", "se cret\r\n",
                           "se cret\nmore\n", "\xEF\xBB\xBFse cret\r\n"}) {
    CAPTURE(text);
    CHECK(*piped(text) == "se cret");
  }
  std::string rest;
  CHECK(*piped("a\r\nfor others", &rest) == "a");
  CHECK(rest == "for others");
  CHECK(*piped("a\rb\n") == "a\rb");
  for (const char* text : {"", "\n", "\r\n"})
    CHECK(piped(text).error().code == errc::invalid_argument);
  CHECK(piped(std::string(5000, 'x')).error().code == errc::invalid_argument);
}
