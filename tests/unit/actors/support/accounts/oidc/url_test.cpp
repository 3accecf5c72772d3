// Addresses on the web.
#include <doctest/doctest.h>

#include <string>

#include "actors/core/base/http_url.hpp"
#include "actors/core/base/percent.hpp"

using namespace muster;

TEST_CASE("url: its parts") {
  const auto whole = parse_http_url("HTTPS://Login.Test:8443/a/b%20c?d=e&f");
  REQUIRE(whole);
  CHECK(whole->is_secure);
  CHECK(whole->host == "login.test");
  CHECK(whole->port == 8443);
  CHECK(whole->path == "/a/b%20c");
  CHECK(whole->query == "d=e&f");
  CHECK(whole->target() == "/a/b%20c?d=e&f");

  const auto bare = parse_http_url("http://[::1]");
  REQUIRE(bare);
  CHECK_FALSE(bare->is_secure);
  CHECK(bare->host == "::1");
  CHECK(bare->port == 80);
  CHECK(bare->target() == "/");
  CHECK(parse_http_url("https://login.test?a")->target() == "/?a");
  CHECK(parse_http_url("https://login.test")->port == 443);
}

TEST_CASE("url: invalid URLs and extra components are rejected") {
  for (const char* text :
       {"", "login.test", "ftp://login.test", "https://", "https:///a",
        "https://user@login.test/", "https://a:b@login.test/",
        "https://login.test/#a", "https://login.test/a b",
        "https://login.test/a\r\nHost: x", "https://login.test:0/",
        "https://login.test:99999/", "https://login.test/\xC3\xA4",
        "https://login.test\\a/"})
    CHECK_MESSAGE(!parse_http_url(text), text);
  CHECK_FALSE(parse_http_url("https://login.test/" + std::string(5000, 'a')));
}

TEST_CASE("url: loopback detection") {
  const auto is_here = [](const std::string& host) {
    return parse_http_url("http://" + host + "/")->is_loopback();
  };
  for (const char* host : {"127.0.0.1", "127.1.2.3", "localhost", "[::1]"})
    CHECK_MESSAGE(is_here(host), host);
  for (const char* host : {"128.0.0.1", "127.0.0.1.test", "localhost.test",
                           "[::2]", "0.0.0.0", "127.test"})
    CHECK_MESSAGE(!is_here(host), host);
}

TEST_CASE("url: encoded texts") {
  CHECK(muster::percent_encode("aZ09-_.~") == "aZ09-_.~");
  CHECK(muster::percent_encode("a b&c=d+e/%\n")
        == "a%20b%26c%3Dd%2Be%2F%25%0A");
}
