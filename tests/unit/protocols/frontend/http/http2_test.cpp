#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <thread>
#include <utility>
#include <vector>

#include <doctest/doctest.h>
#include <openssl/ssl.h>

#include "protocols/transport/net/tls_context.hpp"
#include "tests/harness/support/http2_client.hpp"
#include "tests/harness/support/test_authority.hpp"
#include "tests/unit/protocols/frontend/http/fixture.hpp"

using namespace muster;
using namespace muster::test;
using namespace std::chrono_literals;

namespace {

/// Asks as programs do, and waits for answers.
class browser {
public:
  explicit browser(const running_server& s,
                   std::vector<nghttp2_settings_entry> own = {})
      : client(s.port(), std::move(own)) {}

  std::int32_t ask(std::string method, std::string path,
                   const http2_client::fields& more = {}, std::string body = {},
                   bool end = true) {
    http2_client::fields head = {{":method", std::move(method)},
                                 {":scheme", "http"},
                                 {":path", std::move(path)},
                                 {":authority", "t"}};
    head.insert(head.end(), more.begin(), more.end());
    return client.request(head, std::move(body), end);
  }
  bool until(const std::function<bool()>& condition) {
    const auto end = std::chrono::steady_clock::now() + 10s;
    while (!condition() && std::chrono::steady_clock::now() < end)
      if (!client.step())
        return condition();
    return condition();
  }
  /// The whole answer; without a head if there is none.
  http2_answer& answer(std::int32_t id) {
    until([&] { return client[id].closed.has_value(); });
    return client[id];
  }
  http2_answer& get(std::string path) {
    return answer(ask("GET", std::move(path)));
  }

  http2_client client;
};

/// With the usual limits: on a busy machine a client may be slow to confirm the
/// server's settings.
http::server_settings patient() {
  auto s = running_server::quick_settings();
  s.limits = {};
  return s;
}

bool holding(int n) {
  return eventually([n] { return what_was_seen().holding == n; });
}

const http2_client::fields form = {
    {"content-type", "application/x-www-form-urlencoded"}};

} // namespace

TEST_CASE("HTTP/2 serves the same requests, in plaintext and over TLS") {
  const test_authority ca;
  const auto who = ca.signs({"server", {"a"}});
  net::tls_settings papers;
  papers.files = {{}, ca.certificate_file(who), ca.key_file(who), {}};
  auto settings = patient();
  settings.tls.context = made(net::tls_context::load(papers));
  running_server s(settings);
  browser b(s);
  SUBCASE("clear") {}
  SUBCASE("TLS") {
    const std::unique_ptr<SSL_CTX, decltype(&SSL_CTX_free)> anybody{
        SSL_CTX_new(TLS_client_method()), SSL_CTX_free};
    REQUIRE(b.client.secure(anybody.get()));
  }
  auto& fixed = b.get("/app/fixed");
  CHECK(fixed.head[":status"] == "200");
  CHECK(fixed.head["content-type"] == "text/plain");
  CHECK(fixed.head["content-length"] == "10");
  CHECK(fixed.head["date"].ends_with(" GMT"));
  CHECK_FALSE(fixed.head["date"].contains("1970"));
  CHECK(fixed.head.size() == 4);
  CHECK(fixed.body == "fixed body");
  CHECK(b.answer(b.ask("POST", "/echo?q=1", form, "a=%32&b=x+y")).body
        == "q=1;a=2;b=x y;");
  const std::string body(90'000, 'x');
  CHECK(b.answer(b.ask("POST", "/echo", {}, body)).body == "|" + body);
  CHECK(b.get("/items/a%20b").body == "a b of /items/a b");
  CHECK(b.get("/keys/kv/a%2Fb").body == "[a/b]");
  CHECK(b.get("/items/a%2Fb").head[":status"] == "400");
  CHECK(b.get("/big/5000000").body == std::string(5'000'000, 'b'));
  CHECK(s.client().get("/fixed").body == "fixed body");
  CHECK(s.server->body_bytes_open() == 0);
}

TEST_CASE("HTTP/2 has the same refusals, and its connection goes on") {
  auto settings = patient();
  settings.limits.body_timeout = 300ms;
  running_server s(settings);
  browser b(s);
  const auto status = [&](std::int32_t id) {
    return b.answer(id).head[":status"];
  };
  auto& wrong = b.answer(b.ask("DELETE", "/echo"));
  CHECK(wrong.head[":status"] == "405");
  CHECK(wrong.head["allow"] == "GET, HEAD, POST");
  CHECK(status(b.ask("GET", "/nowhere")) == "404");
  CHECK(status(b.ask("BREW", "/fixed")) == "501");
  CHECK(status(b.ask("GET", "/boom")) == "500");
  CHECK(
      status(b.ask("POST", "/echo", {{"content-length", "100001"}}, "x", false))
      == "413");
  CHECK(status(b.ask("POST", "/echo", {}, std::string(100'001, 'x'))) == "413");
  std::string params = "/echo?";
  for (int i = 0; i < 2000; ++i)
    params += "a&";
  CHECK(status(b.ask("GET", params)) == "400");
  const auto slow = b.ask("POST", "/echo", {}, "never ends", false);
  CHECK(status(slow) == "408");
  auto& chat = b.get("/chat");
  CHECK(chat.head[":status"] == "426");
  CHECK(chat.body.contains("WebSocket"));
  CHECK_FALSE(chat.head.contains("upgrade"));
  CHECK(status(b.ask("GET", "/fixed")) == "200");
  CHECK(b.client.goaways.empty());
  CHECK(s.server->body_bytes_open() == 0);
  CHECK(s.metrics->text().find("status=\"404\",uri=\"UNKNOWN\"} 1")
        != std::string::npos);
}

TEST_CASE("a client can wait for 100 Continue") {
  running_server s(patient());
  browser b(s);
  const auto id =
      b.ask("POST", "/echo", {{"expect", "100-continue"}}, {}, false);
  REQUIRE(b.until([&] { return b.client[id].head[":status"] == "100"; }));
  b.client.add(id, "body", true);
  auto& r = b.answer(id);
  // The second head: this client takes it for trailers.
  CHECK(r.trailers[":status"] == "200");
  CHECK(r.body == "|body");
}

TEST_CASE("oversized HTTP/2 headers get an error response") {
  auto settings = patient();
  settings.limits.head_bytes_max = 10'000;
  running_server s(settings);
  browser b(s);
  const auto status = [&](std::string path, const http2_client::fields& more) {
    return b.answer(b.ask("GET", std::move(path), more)).head[":status"];
  };
  http2_client::fields many;
  for (int i = 0; i < 101; ++i)
    many.emplace_back("x-" + std::to_string(i), "1");
  CHECK(status("/fixed", many) == "431");
  CHECK(status("/fixed", {{"x", std::string(10'000, 'x')}}) == "431");
  CHECK(status("/" + std::string(10'000, 'x'), {}) == "414");
  CHECK(status("/fixed", {{"x", std::string(9'000, 'x')}}) == "200");
}

TEST_CASE("HEAD over HTTP/2 gives the head of GET") {
  running_server s(patient());
  browser b(s);
  for (const auto* path : {"/fixed", "/big/10"}) {
    auto& r = b.answer(b.ask("HEAD", path));
    CHECK(r.head[":status"] == "200");
    CHECK(r.head["content-length"] == "10");
    CHECK(r.data_frames == 0);
  }
  auto& parts = b.answer(b.ask("HEAD", "/parts/2"));
  CHECK(parts.head[":status"] == "200");
  CHECK(parts.closed == NGHTTP2_NO_ERROR);
}

TEST_CASE("fields of HTTP/2 come and go as over HTTP/1.1") {
  running_server s(patient());
  browser b(s);
  const auto trace = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";
  auto& r = b.answer(b.ask(
      "GET", "/whoami", {{"x-real-ip", "\xD6\xD0"}, {"traceparent", trace}}));
  CHECK(r.body == "\uFFFD\uFFFD");
  CHECK(r.head["x-evil"] == "a  Set-Cookie: b");
  CHECK(r.head["x-trace"] == "10");
  CHECK(b.get("/whoami").body == "127.0.0.1");
  CHECK(b.answer(b.ask("GET", "/header/cookie",
                       {{"cookie", "a=1"}, {"x", "y"}, {"cookie", "b=2"}}))
            .body
        == "a=1; b=2");
  CHECK(b.get("/header/host").body == "t");
}

TEST_CASE("many requests at once are answered on one connection") {
  running_server s(patient());
  browser b(s);
  std::vector<std::int32_t> ids;
  ids.reserve(1000);
  for (int i = 0; i < 1000; ++i)
    ids.push_back(b.ask("GET", "/items/" + std::to_string(i)));
  for (std::size_t i = 0; i < ids.size(); ++i) {
    const auto n = std::to_string(i);
    REQUIRE(b.answer(ids[i]).body == n + " of /items/" + n);
  }
  CHECK(s.server->connections() == 1);
}

TEST_CASE("streamed responses over HTTP/2") {
  running_server s(patient());
  browser b(s);
  SUBCASE("whole") {
    auto& r = b.get("/parts/3");
    CHECK(r.body == "part 0\npart 1\npart 2\n");
    CHECK(r.closed == NGHTTP2_NO_ERROR);
    CHECK_FALSE(r.head.contains("transfer-encoding"));
    CHECK_FALSE(r.head.contains("content-length"));
  }
  SUBCASE("failing in the middle") {
    CHECK(b.get("/parts/3?fails=1").reset == NGHTTP2_INTERNAL_ERROR);
    CHECK(b.get("/fixed").body == "fixed body");
  }
  SUBCASE("each chunk arrives before the next one is produced") {
    const auto id = b.ask("GET", "/events");
    REQUIRE(b.until([&] { return b.client[id].body == "data: first\n\n"; }));
    CHECK(holding(1));
    b.client.reset(id);
    b.client.step();
    CHECK(holding(0));
  }
}

TEST_CASE("a client that does not read its response times out") {
  auto settings = patient();
  settings.limits.write_timeout = 300ms;
  running_server s(settings);
  SUBCASE("from the beginning") {
    browser b(s, {{NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, 0}});
    CHECK(b.get("/fixed").reset == NGHTTP2_CANCEL);
  }
  SUBCASE("partway through") {
    browser b(s);
    b.client.reading = false;
    CHECK(b.get("/parts/100000000").reset == NGHTTP2_CANCEL);
    CHECK(b.until([&] { return s.server->requests_open() == 0; }));
  }
}

TEST_CASE(
    "held requests of HTTP/2 count one by one and end with their client") {
  auto settings = patient();
  settings.limits.held_max = 2;
  running_server s(settings, 1);
  auto b = std::make_unique<browser>(s);
  const auto first = b->ask("POST", "/hold", {}, "body");
  b->ask("GET", "/hold");
  b->client.step();
  REQUIRE(holding(2));
  CHECK(s.server->requests_open() == 2);
  auto& refused = b->get("/hold");
  CHECK(refused.head[":status"] == "503");
  CHECK(refused.head["retry-after"] == "1");
  b->client.reset(first);
  b->client.step();
  CHECK(holding(1));
  CHECK(what_was_seen().gone == 1);
  CHECK(b->answer(b->ask("POST", "/hold?ms=20", {}, "more")).body
        == "held more");
  b.reset();
  CHECK(holding(0));
  CHECK(eventually([&] { return s.server->connections() == 0; }));
}

TEST_CASE("shutdown completes held HTTP/2 requests, then disconnects") {
  running_server s(patient());
  browser idle(s);
  browser held(s);
  CHECK(idle.get("/fixed").head[":status"] == "200");
  const auto id = held.ask("GET", "/hold");
  held.client.step();
  REQUIRE(holding(1));
  std::jthread stopping([&] { s.server->stop(20s); });
  CHECK(held.answer(id).body == "held ");
  CHECK(held.until([&] { return !held.client.step(); }));
  CHECK(idle.until([&] { return !idle.client.step(); }));
  stopping.join();
  // A notice: what was on its way then would have been answered.
  REQUIRE_FALSE(held.client.goaways.empty());
  CHECK(held.client.goaways[0].first == INT32_MAX);
  CHECK(s.server->connections() == 0);
}

TEST_CASE("a server that stops sends all parts also over HTTP/2") {
  running_server s(patient(), 1);
  browser b(s);
  const auto id = b.ask("GET", "/export");
  REQUIRE(b.until([&] { return b.client[id].body == "first"; }));
  std::jthread stopping([&] { s.server->stop(20s); });
  REQUIRE(b.until([&] { return !b.client.goaways.empty(); }));
  what_was_seen().may_end = true;
  auto& r = b.answer(id);
  CHECK(r.body == "first and last");
  CHECK(r.closed == NGHTTP2_NO_ERROR);
}

TEST_CASE("idle HTTP/2 clients are disconnected") {
  auto settings = patient();
  settings.limits.idle_timeout = 200ms;
  running_server s(settings);
  browser used(s);
  browser fresh(s);
  const auto id = used.ask("GET", "/hold?ms=1000");
  used.client.step();
  REQUIRE(holding(1));
  CHECK(fresh.until([&] { return !fresh.client.step(); }));
  REQUIRE(fresh.client.goaways.size() == 1);
  CHECK(fresh.client.goaways[0].second == NGHTTP2_NO_ERROR);
  // Pinged meanwhile, but not sent away.
  CHECK(used.answer(id).body == "held ");
  CHECK(used.client.pings > 0);
  CHECK(used.until([&] { return !used.client.step(); }));
}

TEST_CASE("HTTP/2 may begin byte by byte") {
  running_server s(patient());
  auto c = s.client();
  for (const char byte : std::string_view{"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"})
    REQUIRE(c.send({&byte, 1}));
  c.send({"\0\0\0\4\0\0\0\0\0", 9});
  // Both begin with SETTINGS, which are confirmed.
  const std::string_view confirmed{"\0\0\0\4\1\0\0\0\0", 9};
  CHECK(c.read_until(confirmed).ends_with(confirmed));
}

TEST_CASE("a stalled HTTP/2 connection times out") {
  running_server s;
  auto c = s.client();
  SUBCASE("an incomplete preface") {
    c.send("PRI * HT");
    CHECK(c.closed());
  }
  SUBCASE("a head that never ends") {
    c.send("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
    c.send({"\0\0\0\4\0\0\0\0\0\0\0\0\4\1\0\0\0\0", 18});
    c.send({"\0\0\1\1\0\0\0\0\1\x82", 10}); // HEADERS without END_HEADERS
    CHECK(c.closed());
  }
  CHECK(s.client().get("/fixed").status == 200);
}
