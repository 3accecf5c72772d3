// The pure parts of the client: what it sends, accepts, and sends next.
#include <doctest/doctest.h>

#include <string>
#include <tuple>

#include "protocols/outbound/request_writer.hpp"
#include "protocols/outbound/response_parser.hpp"
#include "protocols/outbound/urls.hpp"
#include "tests/harness/support/gzipped.hpp"

using namespace muster;
using namespace muster::outbound;

namespace {

/// "status body" or the error, for a stream that arrives in pieces of `size`.
std::string parsed(std::string_view stream, std::size_t size,
                   std::string_view method = "GET") {
  response_parser parser(method);
  std::string input;
  std::string body;
  for (std::size_t at = 0; at < stream.size(); at += size) {
    input += stream.substr(at, size);
    for (int round = 0; round < 2; ++round) // it stops after the head
      if (const auto fine = parser.parse(input, body); !fine)
        return fine.error().detail;
  }
  if (const auto fine = parser.finish(); !fine)
    return fine.error().detail;
  return std::to_string(parser.head().status) + ' ' + body;
}

http_url url_of(std::string_view text) {
  return parse_lenient_url(text).value();
}

response redirect(unsigned status, const std::string& location) {
  return {.status = status, .headers = {{"location", location}}};
}

outcome<void> follow(request& what, const std::string& location,
                     redirect_policy policy = redirect_policy::any,
                     unsigned status = 307) {
  return apply_redirect(policy, what, redirect(status, location), "a.test");
}

} // namespace

TEST_CASE("responses: what is accepted and what is not, in any pieces") {
  const std::string ok = "HTTP/1.1 200 OK\r\n";
  const std::string chunked = ok + "Transfer-Encoding: Chunked\r\n";
  const std::pair<std::string, std::string> rows[] = {
      {"HTTP/1.1 200 OK\nContent-Length: 2\n\nok", "200 ok"},
      {"HTTP/1.1 200\r\nContent-Length: 2\r\n\r\nok and more", "200 ok"},
      {"HTTP/1.1  200  OK\r\nOdd name : 1\r\n\r\nok", "200 ok"},
      {ok + "Content-Length:\r\n 2\r\nContent-Length: 2\r\n\r\nokx", "200 ok"},
      {"HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 103\r\nA: b\r\n\r\n" + ok
           + "\r\nok",
       "200 ok"},
      {"HTTP/1.1 204 No\r\nContent-Length: 5\r\n\r\n", "204 "},
      {"HTTP/1.1 304 Same\r\nContent-Length: 5\r\n\r\n", "304 "},
      {"HTTP/1.0 200 OK\r\nTransfer-Encoding: chunked\r\n\r\nok", "200 ok"},
      {chunked
           + "Content-Length: 1\r\n\r\n1 \r\no\r\n1;a=b\r\nk\r\n0\r\n"
             "Sum: 1\r\n\r\n",
       "200 ok"},
      {"", "end of stream"},
      {chunked + "\r\n2\r\nok\r\n", "partial message"},
      {chunked + "\r\n1\r\nok\r\n", "bad chunk"},
      {chunked + "\r\n10000000000000000\r\n", "bad chunk"},
      {ok + "Transfer-Encoding: gzip\r\n\r\n", "bad Transfer-Encoding"},
      {ok + "Content-Length: 1\r\nContent-Length: 2\r\n\r\n",
       "bad Content-Length"},
      {ok + "Content-Length: -1\r\n\r\n", "bad Content-Length"},
      {ok + "no colon\r\n\r\n", "bad field"},
      {"HTTP/1.1 20 OK\r\n\r\n", "bad status"},
      {"+PONG", "bad version"}};
  for (const auto& row : rows)
    for (const std::size_t size : {1U, 7U, 1000U})
      CHECK_MESSAGE(parsed(row.first, size) == row.second, row.first);
  CHECK(parsed(ok + "Content-Length: 5\r\n\r\n", 1, "HEAD") == "200 ");
}

TEST_CASE("responses: heads and trailers have a limit") {
  const std::string endless(response_parser::head_bytes_max, 'x');
  std::string interim;
  while (interim.size() <= response_parser::head_bytes_max)
    interim += "HTTP/1.1 100 Continue\r\n\r\n";
  for (const auto& stream :
       {"HTTP/1.1 200 OK\r\nA: " + endless, interim,
        "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n" + endless})
    CHECK(parsed(stream, 4096) == "header limit exceeded");
}

TEST_CASE("requests: the head") {
  CHECK(request_head({.url = url_of("http://a%40b:pw@[::1]:80/x y?q#part")})
        == "GET /x%20y?q HTTP/1.1\r\nHost: [::1]\r\nUser-Agent: Muster\r\n"
           "Authorization: Basic YUBiOnB3\r\nConnection: close\r\n\r\n");
  CHECK(request_head({.url = url_of("https://a.test:80"),
                      .method = "POST",
                      .headers = {{"user-agent", "mine"},
                                  {"content-length", "9"},
                                  {"Connection", "X-Muster-Outbound"}},
                      .marker = "check"})
        == "POST / HTTP/1.1\r\nX-Muster-Outbound: check\r\nHost: a.test:80\r\n"
           "user-agent: mine\r\nContent-Length: 0\r\n"
           "Connection: close\r\n\r\n");
  const auto url = url_of("http://a.test");
  CHECK(validate({.url = url}));
  CHECK_FALSE(validate({.url = url, .method = "GET /"}));
  CHECK_FALSE(validate({.url = url, .headers = {{"A", "b\r\nC: d"}}}));
}

TEST_CASE("redirects: where they lead") {
  const auto base = url_of("http://a.test/b/c/d?q");
  const std::pair<const char*, const char*> rows[] = {
      {"g", "http://a.test/b/c/g"},
      {"/g?x:y", "http://a.test/g?x:y"},
      {"?y", "http://a.test/b/c/d?y"},
      {"#s", "http://a.test/b/c/d?q"},
      {"..", "http://a.test/b/"},
      {"../../../g", "http://a.test/g"},
      {"//g.test:81", "http://g.test:81/"},
      {"HTTPS://G.test/./h", "https://g.test/h"}};
  for (const auto& row : rows)
    CHECK(outbound::to_string(resolve_reference(base, row.first).value())
          == row.second);
  CHECK_FALSE(resolve_reference(base, "ftp://a.test/"));
}

TEST_CASE("redirects: methods, bodies and credentials") {
  const request first{.url = url_of("https://ann:pw@a.test/"),
                      .method = "POST",
                      .headers = {{"Cookie", "c"}, {"X-Kept", "1"}},
                      .body = "text"};
  for (const unsigned status : {301U, 302U, 303U, 307U, 308U}) {
    auto next = first;
    REQUIRE(follow(next, "/next", redirect_policy::any, status));
    CHECK(next.method == (status < 307 ? "GET" : "POST"));
    CHECK(next.body == (status < 307 ? "" : "text"));
    CHECK(next.headers.size() == 2);
    CHECK(next.url.credentials == "ann:pw");
  }
  for (const char* location :
       {"https://b.test/", "http://a.test/", "https://xa.test/",
        "https://a.test.b.test/", "https://test/"}) {
    auto next = first;
    REQUIRE(follow(next, location));
    REQUIRE(next.headers.size() == 1);
    CHECK(next.headers.front().first == "X-Kept");
    CHECK(next.url.credentials.empty());
  }
  const auto any = redirect_policy::any;
  CHECK_FALSE(follows_redirect(any, first, redirect(304, "/next")));
  CHECK_FALSE(follows_redirect(any, first, {.status = 302}));
}

TEST_CASE("redirects: credentials stay within the first host's domain") {
  request next{.url = url_of("https://a.test/"),
               .headers = {{"Authorization", "secret"}}};
  for (const char* location : {"https://x.a.test/", "https://y.a.test:81/"}) {
    REQUIRE(follow(next, location));
    CHECK(next.headers.size() == 1);
  }
  for (const char* location : {"https://b.test/", "https://a.test/"}) {
    REQUIRE(follow(next, location));
    CHECK(next.headers.empty());
  }
}

TEST_CASE("redirects: a safe one loses neither protection nor the body") {
  const auto safe = redirect_policy::safe;
  const std::tuple<std::string, std::string, bool> rows[] = {
      {"https://a.test/", "https://b.test/", true},
      {"http://a.test/", "https://a.test/", true},
      {"http://a.test/", "http://b.test/", true},
      {"http://localhost/", "http://127.0.0.2/", true},
      {"https://a.test/", "http://a.test/", false},
      {"https://a.test/", "http://localhost/", false},
      {"http://localhost/", "http://a.test/", false}};
  for (const auto& [from, to, is_followed] : rows) {
    request next{.url = url_of(from)};
    CHECK(follow(next, to, safe).has_value() == is_followed);
    CHECK(outbound::to_string(next.url) == (is_followed ? to : from));
  }
  const request get{.url = url_of("https://a.test/")};
  const request post{.url = get.url, .method = "POST"};
  for (const unsigned status : {301U, 302U, 303U, 307U, 308U}) {
    const auto got = redirect(status, "/next");
    CHECK(follows_redirect(safe, get, got));
    CHECK(follows_redirect(safe, post, got) == (status >= 307));
    CHECK(follows_redirect(redirect_policy::any, post, got));
    CHECK_FALSE(follows_redirect(redirect_policy::never, get, got));
  }
}

TEST_CASE("responses: gzip is decoded and checked, in any pieces") {
  const std::string head = "HTTP/1.1 200 OK\r\nContent-Encoding: GZip\r\n";
  const auto sized = [&head](const std::string& body) {
    return head + "Content-Length: " + std::to_string(body.size()) + "\r\n\r\n"
           + body;
  };
  const auto one = test::gzipped("one");
  const auto cut = one.substr(0, one.size() - 1);
  const std::pair<std::string, std::string> rows[] = {
      {sized(one), "200 one"},
      {head + "\r\n" + one + test::gzipped("two"), "200 onetwo"},
      {head + "Transfer-Encoding: chunked\r\n\r\n10\r\n" + one.substr(0, 16)
           + "\r\n7\r\n" + one.substr(16) + "\r\n0\r\n\r\n",
       "200 one"},
      {sized(""), "200 "},
      {sized("mislabeled"), "200 mislabeled"},
      {"HTTP/1.1 200 OK\r\n\r\n" + one, "200 " + one},
      {sized(cut), "the gzip body is incomplete"},
      {head + "\r\n" + cut, "the gzip body is incomplete"},
      {sized(cut + 'x'), "the gzip body is corrupt"},
      {sized(one + "more"), "the gzip body is corrupt"}};
  for (const auto& row : rows)
    for (const std::size_t size : {1U, 7U, 1'000U})
      CHECK(parsed(row.first, size) == row.second);
}

TEST_CASE("responses: one step decodes only a part of a gzip bomb") {
  const std::string zeros(4U << 20U, '\0');
  auto input = "HTTP/1.1 200 OK\r\nContent-Encoding: gzip\r\n\r\n"
               + test::gzipped(zeros);
  response_parser parser;
  std::string body;
  while (!input.empty()) {
    const auto before = body.size();
    REQUIRE(parser.parse(input, body));
    REQUIRE(body.size() - before < response_parser::decoded_bytes_max);
  }
  CHECK(parser.finish());
  CHECK((body == zeros));
  CHECK(parser.head().headers.empty());
}

TEST_CASE("proxies: which URLs use one") {
  proxy_rules rules{"plain.test:3128", "http://secure.test",
                    "a.test, .b.test,*.c.test, D.test:81, 10.0.0.0/9, "
                    "192.0.2.1, fd00::/8,,"};
  const auto proxy_of = [&rules](const std::string& url) {
    const auto chosen = rules.proxy_for(url_of(url)).value();
    return chosen ? chosen->host : "";
  };
  for (const std::string host :
       {"localhost", "127.1.2.3", "[::1]", "0.0.0.0", "[::ffff:127.0.0.1]",
        "a.test", "x.a.test", "x.b.test", "x.c.test", "d.test:81", "10.127.0.1",
        "192.0.2.1:8", "[fd00::1]"})
    CHECK_MESSAGE(proxy_of("http://" + host).empty(), host);
  for (const std::string host :
       {"xa.test", "b.test", "c.test", "d.test", "10.128.0.1", "192.0.2.2"})
    CHECK_MESSAGE(proxy_of("http://" + host) == "plain.test", host);
  CHECK(proxy_of("https://e.test") == "secure.test");
  rules.https_proxy = "socks5://secure.test";
  CHECK_FALSE(rules.proxy_for(url_of("https://e.test")));
  rules.no_proxy = "*";
  CHECK(proxy_of("https://e.test").empty());
}

TEST_CASE("proxies: a checked address is only reached through a tunnel") {
  request what{.url = url_of("http://a.test")};
  CHECK(choose_route(what, {"a.test"}) == route::forward);
  CHECK(choose_route(what, {"192.0.2.1"}) == route::tunnel);
  CHECK(choose_route(what, {"127.0.0.1"}) == route::direct);
  what.set_header("host", "b.test");
  CHECK(choose_route(what, {"a.test"}) == route::tunnel);
}
