#include <array>
#include <cstdint>
#include <memory>
#include <string>
#include <thread>

#include <doctest/doctest.h>
#include <openssl/ssl.h>

#include "protocols/base/limits/send_budget.hpp"
#include "protocols/transport/net/tls_context.hpp"
#include "tests/harness/support/test_authority.hpp"
#include "tests/unit/protocols/frontend/http/fixture.hpp"

using namespace muster;
using namespace muster::test;

namespace {

bool holding(int n) {
  return eventually([n] { return what_was_seen().holding == n; });
}

/// RFC 6455, 1.3 has this key and its answer.
constexpr std::string_view upgrade =
    "GET /chat HTTP/1.1\r\nHost: t\r\nConnection: Upgrade\r\n"
    "Upgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"
    "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n";
constexpr std::string_view accepted =
    "Sec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=\r\n";

/// A short frame of a client, masked with zeros.
std::string frame(unsigned char kind, std::string_view text) {
  std::string out{static_cast<char>(0x80 | kind),
                  static_cast<char>(0x80 | text.size()),
                  0,
                  0,
                  0,
                  0};
  return out.append(text);
}
constexpr unsigned char text_frame = 1;
constexpr unsigned char close_frame = 8;
constexpr unsigned char ping_frame = 9;

/// A conversation, and its end by one of them.
enum class closing : std::uint8_t { client, handler, cable };
void converse(bool by_tls, closing by) {
  const test_authority ca;
  const auto who = ca.signs({"server", {"a"}});
  net::tls_settings papers;
  papers.files = {{}, ca.certificate_file(who), ca.key_file(who), {}};
  auto settings = running_server::quick_settings();
  settings.limits = {};
  settings.tls.context = made(net::tls_context::load(papers));
  running_server s(settings);
  auto c = s.client();
  const std::unique_ptr<SSL_CTX, decltype(&SSL_CTX_free)> anybody{
      SSL_CTX_new(TLS_client_method()), SSL_CTX_free};
  if (by_tls)
    REQUIRE(c.secure(anybody.get()));
  c.send(upgrade);
  const auto answer = c.read();
  REQUIRE(answer.status == 101);
  CHECK(answer.has(accepted));
  c.send(frame(text_frame, "one") + frame(ping_frame, "?"));
  CHECK(c.read_until("one").ends_with("heard one"));
  if (by == closing::client) {
    c.send(frame(close_frame, ""));
    CHECK(c.closed());
  }
  if (by == closing::handler) {
    c.send(frame(text_frame, "end"));
    // 1000: a normal end.
    CHECK(c.read_until("\x03\xe8").ends_with("\x88\x02\x03\xe8"));
    c.send(frame(close_frame, ""));
    CHECK(c.closed());
  }
  if (by == closing::cable) {
    c.close();
  }
  CHECK(holding(0));
  CHECK(eventually([&] { return s.server->connections() == 0; }));
}

} // namespace

TEST_CASE("a streamed response is chunked, and the connection stays open") {
  running_server s;
  auto c = s.client();
  c.send("GET /parts/2 HTTP/1.1\r\nHost: t\r\n\r\n"
         "GET /fixed HTTP/1.1\r\nHost: t\r\n\r\n");
  const auto head = c.read_until("\r\n\r\n");
  CHECK(head.starts_with("HTTP/1.1 200 OK\r\n"));
  CHECK(head.find("Transfer-Encoding: chunked\r\n") != head.npos);
  CHECK(head.find("Content-Length") == head.npos);
  CHECK(c.read_until("0\r\n\r\n")
        == "7\r\npart 0\n\r\n7\r\npart 1\n\r\n0\r\n\r\n");
  CHECK(c.read().body == "fixed body");
}

TEST_CASE("HEAD of a streamed response has no body") {
  running_server s;
  auto c = s.client();
  c.send("HEAD /parts/2 HTTP/1.1\r\nHost: t\r\n\r\n");
  CHECK(c.read(true).status == 200);
  CHECK(c.get("/fixed").body == "fixed body");
}

TEST_CASE("for HTTP/1.0 the end of the connection is the end of the body") {
  running_server s;
  auto c = s.client();
  c.send("GET /parts/2 HTTP/1.0\r\nConnection: keep-alive\r\n\r\n");
  CHECK(c.read_until("\r\n\r\n").find("Connection: close")
        != std::string::npos);
  CHECK(c.closed());
  CHECK(c.unread() == "part 0\npart 1\n");
}

TEST_CASE("a response that fails midway does not appear complete") {
  running_server s;
  auto c = s.client();
  c.send("GET /parts/2?fails=1 HTTP/1.1\r\nHost: t\r\n\r\n");
  CHECK(c.closed());
  CHECK(c.unread().find("\r\n0\r\n") == std::string::npos);
}

TEST_CASE("a failed stream resets an HTTP/1.0 connection") {
  running_server s;
  auto c = s.client();
  c.send("GET /parts/2?fails=1 HTTP/1.0\r\n\r\n");
  boost::system::error_code ended;
  for (std::array<char, 256> bytes{}; !ended;) {
    REQUIRE(c.readable(milliseconds{20'000}));
    c.socket().read_some(boost::asio::buffer(bytes), ended);
  }
  CHECK(ended == boost::asio::error::connection_reset);
}

TEST_CASE("a chunk reaches the client before the next one is produced") {
  running_server s;
  auto c = s.client();
  c.send("GET /events HTTP/1.1\r\nHost: t\r\n\r\n");
  CHECK(c.read_until("first\n\n").ends_with("data: first\n\n"));
  REQUIRE(holding(1));
  SUBCASE("and ends when the client goes") {
    c.close();
  }
  SUBCASE("and ends when the server stops") {
    s.server->stop();
  }
  CHECK(holding(0));
}

TEST_CASE("a stopping server finishes a streamed response") {
  running_server s(running_server::quick_settings(), 1);
  auto idle = s.client();
  auto c = s.client();
  c.send("GET /export HTTP/1.1\r\nHost: t\r\n\r\n");
  REQUIRE(c.read_until("first\r\n").ends_with("first\r\n"));
  REQUIRE(holding(1));
  std::jthread stopping([&] { s.server->stop(milliseconds{20'000}); });
  CHECK(idle.closed()); // so the thread of both knows
  what_was_seen().may_end = true;
  CHECK(c.read_until("0\r\n\r\n") == "9\r\n and last\r\n0\r\n\r\n");
}

TEST_CASE("a client that reads nothing is cut off, not kept in memory") {
  running_server s;
  auto c = s.client();
  c.send("GET /parts/100000000 HTTP/1.1\r\nHost: t\r\n\r\n");
  CHECK(eventually([&] { return s.server->connections() == 0; }));
}

TEST_CASE("a WebSocket receives, sends, and closes from either side") {
  for (const bool by_tls : {false, true})
    for (const auto by : {closing::client, closing::handler, closing::cable}) {
      CAPTURE(by_tls);
      CAPTURE(static_cast<int>(by));
      converse(by_tls, by);
    }
}

TEST_CASE("a request without an upgrade gets the required protocol") {
  running_server s;
  auto c = s.client();
  const auto answer = c.get("/chat");
  CHECK(answer.status == 426);
  CHECK(answer.has("Upgrade: websocket"));
}

TEST_CASE("products decide about slashes and HEAD") {
  running_server s;
  auto c = s.client();
  const auto key = [&](std::string_view path) { return c.get(path).body; };
  CHECK(key("/keys/kv/a/b//c/") == "[a/b//c/]");
  CHECK(key("/keys/kv/") == "[]");
  CHECK(key("/keys/kv/a%2Fb%20%25%5C") == "[a/b %\\]");
  CHECK(key("/keys/one/a%2Fb") == "[a/b]");
  CHECK(key("/keys/one/a/") == "[a]");
  CHECK(key("/keys/kv/a/meta") == "[a]");
  CHECK(c.get("/keys/kv").status == 404);
  CHECK(c.get("/keys/one/a/b").status == 404);
  CHECK(c.get("/items/a/").status == 404);
  c.send("HEAD /keys/one/a HTTP/1.1\r\nHost: t\r\n\r\n");
  const auto refused = c.read(true);
  CHECK(refused.status == 405);
  CHECK(refused.has("Allow: GET\r\n"));
  CHECK(s.client().get("/items/a%2Fb").status == 400);
  CHECK(s.client().get("/keys/kv/a%00").status == 400);
}

TEST_CASE("a stream or WebSocket that is not read loses to other clients") {
  static constexpr std::size_t half = std::size_t{4} << 20U;
  const auto budget = std::make_shared<common::send_budget>(2 * half);
  http::server_settings settings;
  settings.port = 0;
  settings.send_budget = budget;
  running_server s(settings);
  auto client = s.client();
  SUBCASE("a streamed response") {
    client.send("GET /parts/100?large=1 HTTP/1.1\r\nHost: t\r\n\r\n");
  }
  SUBCASE("a WebSocket") {
    client.send(upgrade);
    REQUIRE(client.read_until("\r\n\r\n").contains(accepted));
    // A masked text frame of 512 KiB, which the handler sends back.
    std::string large("\x81\xff\0\0\0\0\0\x08\0\0\0\0\0\0", 14);
    large.append(std::size_t{512} << 10U, 'x');
    for (int i = 0; i < 32; ++i)
      client.send(large);
  }
  // Until the socket is full, the client may still count as the latest one.
  CHECK(eventually([&] {
    common::send_budget::claim first(budget.get(), [] {});
    common::send_budget::claim second(budget.get(), [] {});
    for (auto* other : {&first, &second})
      other->update(half, [](common::unsent_memory& m) { m.add(half); });
    return s.server->connections() == 0 && budget->evictions() > 0;
  }));
  CHECK(budget->in_use() == 0);
}
