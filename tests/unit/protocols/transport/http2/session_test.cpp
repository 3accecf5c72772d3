// Sessions, spoken to by a client that shows frames. One thread runs both.
#include <doctest/doctest.h>

#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "protocols/base/async/fair_turns.hpp"
#include "protocols/transport/http2/session.hpp"
#include "tests/harness/support/busy_loops.hpp"
#include "tests/harness/support/http2_client.hpp"

using namespace muster;
using namespace std::chrono_literals;
using http2::reset_code;
using test::http2_client;

namespace {

constexpr http2::field ok[] = {{":status", "200"}};

/// Records its calls, and lets the test respond.
struct recorder : http2::exchange {
  explicit recorder(http2::stream& s) : to(&s) {}
  void on_data(std::string_view bytes) override {
    body += bytes;
    if (releasing)
      to->release(bytes.size());
  }
  void on_end() override {
    ended = true;
    if (echoing) {
      to->respond(ok);
      to->body().add(std::string_view(body));
      to->finish(std::vector<http2::field>{{"x-end", "1"}});
    }
  }
  void on_sent() override { ++sent; }
  void on_expired() override {
    expired = true;
    to->reset(reset_code::cancel);
  }
  void on_close(reset_code why) override {
    closed = why;
    to = nullptr;
  }

  http2::stream* to;
  std::string body;
  bool ended = false;
  bool echoing = true;
  bool releasing = true;
  bool expired = false;
  int sent = 0;
  std::optional<reset_code> closed;
};

struct fixture {
  explicit fixture(http2::session_settings settings = {})
      : home(std::make_shared<http2::worker>(
          settings,
          [this](http2::stream& s) {
            auto made = std::make_shared<recorder>(s);
            if (prepare)
              prepare(*made);
            calls.push_back(made);
            return made;
          })),
        acceptor(io, {boost::asio::ip::address_v4::loopback(), 0}) {}
  ~fixture() {
    home->abort();
    io.restart();
    io.poll();
  }

  std::uint16_t port() const { return acceptor.local_endpoint().port(); }

  void accept() {
    auto socket = acceptor.accept();
    std::make_shared<http2::session>(home, net::byte_stream(std::move(socket)),
                                     "test", *guests->take("test"))
        ->start("HTTP/1.1 505 No\r\n\r\n");
  }
  /// Lets both sides go on until it is so.
  template <class F>
  bool until(http2_client& client, F done,
             std::chrono::milliseconds within = 5s) {
    const auto end = std::chrono::steady_clock::now() + within;
    while (!done() && std::chrono::steady_clock::now() < end) {
      io.restart();
      io.poll();
      client.step();
    }
    return done();
  }

  boost::asio::io_context io;
  std::shared_ptr<net::admission> guests =
      std::make_shared<net::admission>(100, 100);
  std::function<void(recorder&)> prepare;
  std::vector<std::shared_ptr<recorder>> calls;
  std::shared_ptr<http2::worker> home;
  net::tcp_acceptor acceptor;
};

/// With a client that is connected.
struct connected : fixture {
  explicit connected(http2::session_settings settings = {},
                     std::vector<nghttp2_settings_entry> theirs = {})
      : fixture(settings), client(port(), std::move(theirs)) {
    accept();
  }
  template <class F>
  bool until(F done, std::chrono::milliseconds within = 5s) {
    return fixture::until(client, done, within);
  }
  bool wait_closed(std::int32_t id) {
    return until([&] { return client[id].closed.has_value(); });
  }
  http2_client client;
};

} // namespace

TEST_CASE("a request is answered: head, body, trailers") {
  connected f;
  const auto id = f.client.post("/x", "hello");
  REQUIRE(f.wait_closed(id));
  CHECK(f.client[id].head[":status"] == "200");
  CHECK(f.client[id].body == "hello");
  CHECK(f.client[id].trailers["x-end"] == "1");
  CHECK(f.client[id].closed == 0);
  REQUIRE(f.calls.size() == 1);
  CHECK(f.calls[0]->closed == reset_code::no_error);
  CHECK(f.client.settings[NGHTTP2_SETTINGS_MAX_CONCURRENT_STREAMS] == 1000);
}

TEST_CASE("requests that come together are answered in one write") {
  connected f;
  REQUIRE(f.wait_closed(f.client.post("/warm")));
  std::vector<std::int32_t> ids(50);
  for (auto& id : ids)
    id = f.client.post("/x", "a body");
  const auto before = f.client.reads;
  CHECK(f.until([&] { return f.client[ids.back()].closed.has_value(); }));
  CHECK(f.client.reads - before <= 3);
  for (const auto id : ids)
    CHECK(f.client[id].body == "a body");
}

TEST_CASE("on a busy loop, a quiet client waits only with much input") {
  connected f;
  REQUIRE(f.wait_closed(f.client.post("/warm")));
  REQUIRE(f.wait_closed(f.client.post("/warm")));
  REQUIRE(test::fall_behind(f.io));
  const auto turns_before = common::all_turns().count;
  REQUIRE(f.wait_closed(f.client.post("/health")));
  CHECK(common::all_turns().count == turns_before);
  const std::string body(2'000, 'x');
  const auto id = f.client.post("/x", body);
  REQUIRE(f.wait_closed(id));
  CHECK(f.client[id].body == body);
  CHECK(common::all_turns().count == turns_before + 1);
}

TEST_CASE("large bodies go both ways, through small windows") {
  const std::vector<nghttp2_settings_entry> small = {
      {NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, 20'000}};
  connected f({}, small);
  std::string text;
  for (int i = 0; text.size() < 5'000'000; ++i)
    text += std::to_string(i);
  const auto id = f.client.post("/x", text);
  REQUIRE(f.wait_closed(id));
  CHECK(f.client[id].body == text);
}

TEST_CASE("a client that is not read from may send a window, no more") {
  http2::session_settings settings;
  settings.stream_window = 100'000;
  connected f(settings);
  f.prepare = [](recorder& r) { r.releasing = false; };
  const auto id = f.client.post("/x", std::string(300'000, 'x'));
  REQUIRE(f.until(
      [&] { return !f.calls.empty() && f.calls[0]->body.size() == 100'000; }));
  CHECK_FALSE(f.until([&] { return f.calls[0]->body.size() > 100'000; }, 50ms));
  f.calls[0]->releasing = true;
  f.calls[0]->to->release(100'000);
  REQUIRE(f.wait_closed(id));
  CHECK(f.client[id].body.size() == 300'000);
}

TEST_CASE("what a reset stream never used is given back to the connection") {
  http2::session_settings settings;
  settings.stream_window = 100'000;
  settings.connection_window = 200'000;
  connected f(settings);
  f.prepare = [](recorder& r) { r.releasing = false; };
  for (std::size_t i = 0; i < 10; ++i) {
    const auto id = f.client.post("/x", std::string(80'000, 'x'), false);
    REQUIRE(f.until([&] {
      return f.calls.size() == i + 1 && f.calls[i]->body.size() == 80'000;
    }));
    f.client.reset(id);
    REQUIRE(f.until([&] { return f.calls[i]->closed.has_value(); }));
    CHECK(f.calls[i]->closed == reset_code::cancel);
  }
}

TEST_CASE("a slow reader delays only its own response") {
  connected f;
  f.client.reading = false;
  f.prepare = [](recorder& r) { r.echoing = false; };
  const auto slow = f.client.post("/slow");
  REQUIRE(f.until([&] { return !f.calls.empty() && f.calls[0]->ended; }));
  auto& call = *f.calls[0];
  call.to->respond(ok);
  call.to->body().add(
      std::make_shared<const std::string>(std::string(60'000, 'x')));
  call.to->notify_when_sent();
  call.to->send();
  REQUIRE(f.until([&] { return call.sent == 1; }));
  call.to->body().add(
      std::make_shared<const std::string>(std::string(60'000, 'x')));
  call.to->notify_when_sent();
  call.to->send();
  CHECK_FALSE(f.until([&] { return call.sent == 2; }, 50ms));
  CHECK(f.client[slow].body.size() == 65'535);
  nghttp2_session_consume(f.client.raw(), slow, 65'535);
  f.client.reading = true;
  REQUIRE(f.until([&] { return call.sent == 2; }));
  call.to->finish();
  REQUIRE(f.wait_closed(slow));
  CHECK(f.client[slow].body.size() == 120'000);
}

TEST_CASE("a response before the request's end closes the stream for both") {
  connected f;
  f.prepare = [](recorder& r) {
    r.echoing = false;
    r.to->respond_only(ok);
  };
  const auto id = f.client.post("/x", "never ends", false);
  REQUIRE(f.wait_closed(id));
  CHECK(f.client[id].head[":status"] == "200");
  CHECK(f.client[id].reset == 0);
  CHECK(f.until([&] { return f.calls[0]->closed == reset_code::no_error; }));
}

TEST_CASE("a header is trimmed or fails its request, but is never dropped") {
  connected f;
  std::vector<std::string> seen;
  f.prepare = [&](recorder& r) {
    seen.emplace_back(r.to->take_head().find("casmd5"));
  };
  const auto send = [&](const std::string& name, const std::string& value) {
    const auto id = f.client.request({{":method", "GET"},
                                      {":scheme", "http"},
                                      {":path", "/"},
                                      {":authority", "test"},
                                      {name, value}});
    REQUIRE(f.wait_closed(id));
    return id;
  };
  for (const auto* value : {"a\x01", "a\r\nb", "a\x7f"})
    CHECK(f.client[send("casmd5", value)].reset == NGHTTP2_PROTOCOL_ERROR);
  CHECK(f.client[send("casmd5 ", "a")].reset == NGHTTP2_PROTOCOL_ERROR);
  CHECK(seen.empty());
  for (const auto* value : {"a b ", "\t a b\t", "a b"})
    CHECK(f.client[send("casmd5", value)].head[":status"] == "200");
  CHECK(f.client[send("casmd5", " ")].head[":status"] == "200");
  CHECK(seen == std::vector<std::string>{"a b", "a b", "a b", ""});
}

TEST_CASE("heads are bounded") {
  http2::session_settings settings;
  settings.head_bytes_max = 2'000;
  connected f(settings);
  const http2_client::fields head = {{":method", "GET"},
                                     {":scheme", "http"},
                                     {":path", "/"},
                                     {":authority", "test"}};
  const auto fine = f.client.request(head);
  REQUIRE(f.wait_closed(fine));
  CHECK(f.client[fine].head[":status"] == "200");
  CHECK(f.calls[0]->closed.has_value());
  auto large = head;
  large.emplace_back("x", std::string(2'000, 'x'));
  const auto refused = f.client.request(large);
  REQUIRE(f.wait_closed(refused));
  CHECK(f.client[refused].reset.has_value());
  CHECK(f.calls.size() == 1);
}

TEST_CASE("long heads may also be cut, and answered") {
  http2::session_settings settings;
  settings.head_bytes_max = 2'000;
  settings.truncates_long_headers = true;
  connected f(settings);
  std::vector<bool> cut;
  f.prepare = [&](recorder& r) { cut.push_back(r.to->is_cut()); };
  REQUIRE(f.wait_closed(f.client.post("/x")));
  const auto long_one = f.client.post("/" + std::string(2'000, 'x'));
  REQUIRE(f.wait_closed(long_one));
  CHECK(f.client[long_one].head[":status"] == "200");
  CHECK(cut == std::vector{false, true});
}

TEST_CASE("a client may wait to be asked for its body") {
  connected f;
  f.prepare = [](recorder& r) { r.to->send_100_continue(); };
  const auto id = f.client.post("/x", "", false);
  REQUIRE(f.until([&] { return f.client[id].head[":status"] == "100"; }));
  f.client.add(id, "body", true);
  REQUIRE(f.wait_closed(id));
  CHECK(f.client[id].body == "body");
}

TEST_CASE("an idle client is disconnected") {
  http2::session_settings settings;
  settings.idle_timeout = 20ms;
  connected f(settings);
  REQUIRE(f.until([&] { return !f.client.goaways.empty(); }));
  CHECK(f.client.goaways[0].second == NGHTTP2_NO_ERROR);
  CHECK(f.until([&] { return !f.client.step(); }));
}

TEST_CASE("timeouts: a stream, a silent client, a dead client") {
  SUBCASE("stream") {
    connected f;
    f.prepare = [](recorder& r) {
      r.echoing = false;
      r.to->expire_after(20ms);
    };
    const auto id = f.client.post("/x");
    REQUIRE(f.wait_closed(id));
    CHECK(f.client[id].reset == NGHTTP2_CANCEL);
    CHECK(f.calls[0]->expired);
  }
  SUBCASE("a silent client is pinged and may stay") {
    http2::session_settings settings;
    settings.ping_every = 20ms;
    connected f(settings);
    CHECK(f.until([&] { return f.client.pings >= 3; }));
    CHECK(f.client.step());
  }
  SUBCASE("a dead one is given up") {
    http2::session_settings settings;
    settings.ping_every = 20ms;
    settings.ping_timeout = 20ms;
    connected f(settings);
    f.prepare = [](recorder& r) { r.echoing = false; };
    f.client.post("/x");
    REQUIRE(f.until([&] { return !f.calls.empty(); }));
    f.io.restart();
    f.io.run_for(5s); // comes back when nothing is left to do
    CHECK(f.calls[0]->closed == reset_code::cancel);
    CHECK(f.guests->in_use() == 0);
  }
  SUBCASE("one that never speaks, too") {
    http2::session_settings settings;
    settings.start_timeout = 20ms;
    fixture f(settings);
    http2_client quiet(f.port());
    f.accept();
    f.io.run_for(5s); // comes back when nothing is left to do
    CHECK(f.guests->in_use() == 0);
  }
}

TEST_CASE("going away: a notice, the last stream, then the end") {
  connected f;
  f.prepare = [](recorder& r) { r.echoing = false; };
  const auto open = f.client.post("/x");
  REQUIRE(f.until([&] { return !f.calls.empty() && f.calls[0]->ended; }));
  f.home->drain();
  // On its way when the notice came: still taken.
  const auto late = f.client.post("/late");
  REQUIRE(f.until([&] { return f.client.goaways.size() == 2; }));
  CHECK(f.client.goaways[0].first == INT32_MAX);
  CHECK(f.client.goaways[1].first == late);
  REQUIRE(f.calls.size() == 2);
  CHECK(f.client.step());
  for (const auto& call : f.calls) {
    call->to->respond(ok);
    call->to->finish();
  }
  REQUIRE(f.until([&] { return !f.client.step(); }));
  CHECK(f.client[open].closed == 0);
  CHECK(f.client[late].closed == 0);
  CHECK(f.until([&] { return f.guests->in_use() == 0; }));
}

TEST_CASE("streams that are ended before a drain reach the client first") {
  connected f;
  f.prepare = [](recorder& r) { r.echoing = false; };
  const auto id = f.client.post("/x", "", false);
  REQUIRE(f.until([&] { return !f.calls.empty(); }));
  f.calls[0]->to->respond_only(ok);
  f.home->drain();
  REQUIRE(f.until([&] { return !f.client.goaways.empty(); }));
  CHECK(f.client[id].head[":status"] == "200");
  CHECK(f.client[id].closed.has_value());
}

TEST_CASE("a flooding client is disconnected") {
  const auto sent_away = [](connected& f, std::string_view text) {
    CHECK(f.until([&] { return !f.client.goaways.empty(); }));
    CHECK(f.client.goaways.at(0).second == NGHTTP2_ENHANCE_YOUR_CALM);
    CHECK(f.client.goaway_text == text);
    CHECK(f.until([&] { return !f.client.step(); }));
  };
  http2::session_settings settings;
  SUBCASE("by resets") {
    settings.resets = {10, 0};
    connected f(settings);
    f.prepare = [](recorder& r) { r.echoing = false; };
    for (std::size_t i = 0; i < 11; ++i) {
      const auto id = f.client.post("/x", "", false);
      REQUIRE(f.until([&] { return f.calls.size() == i + 1; }));
      f.client.reset(id);
    }
    sent_away(f, "too_many_resets");
  }
  SUBCASE("by pings") {
    settings.control_frames = {10, 0};
    connected f(settings);
    for (int i = 0; i < 20; ++i)
      nghttp2_submit_ping(f.client.raw(), 0, nullptr);
    sent_away(f, "too_many_pings");
  }
  SUBCASE("by pings that an operator finds too early") {
    settings.client_ping_min = 1min;
    connected f(settings);
    for (int i = 0; i < 4; ++i)
      nghttp2_submit_ping(f.client.raw(), 0, nullptr);
    sent_away(f, "too_many_pings");
  }
}

TEST_CASE("pings between responses are allowed") {
  http2::session_settings settings;
  settings.control_frames = {3, 0};
  connected f(settings);
  for (int i = 0; i < 20; ++i) {
    nghttp2_submit_ping(f.client.raw(), 0, nullptr);
    REQUIRE(f.wait_closed(f.client.post("/x")));
  }
  CHECK(f.client.goaways.empty());
}

TEST_CASE("a reset of a stream that was never opened ends no connection") {
  using namespace std::string_literals;
  fixture f;
  boost::asio::ip::tcp::socket client(f.io);
  client.connect(f.acceptor.local_endpoint());
  f.accept();
  const auto sent = NGHTTP2_CLIENT_MAGIC "\0\0\0\4\0\0\0\0\0"s // settings
                    + "\0\0\4\3\0\0\0\0\1\0\0\0\x08"s          // reset of 1
                    + "\0\0\x08\6\0\0\0\0\0still on"s;         // ping
  REQUIRE(client.send(boost::asio::buffer(sent)) == sent.size());
  std::string got;
  const auto end = std::chrono::steady_clock::now() + 5s;
  while (!got.contains("still on") && std::chrono::steady_clock::now() < end) {
    f.io.restart();
    f.io.run_for(1ms);
    std::string more(client.available(), '\0');
    got.append(more, 0, client.read_some(boost::asio::buffer(more)));
  }
  CHECK(got.contains("still on"));
}

TEST_CASE("an HTTP/1.1 client gets an HTTP/1.1 error") {
  fixture f;
  boost::asio::ip::tcp::socket client(f.io);
  client.connect(f.acceptor.local_endpoint());
  f.accept();
  std::string got;
  // In two pieces, the first of which could begin HTTP/2.
  for (const std::string_view part : {"P", "OST / HTTP/1.1\r\n\r\n"}) {
    client.send(boost::asio::buffer(part));
    f.io.run_for(10ms);
  }
  boost::system::error_code ec;
  std::array<char, 100> in{};
  for (std::size_t n = 0; !ec;) {
    n = client.receive(boost::asio::buffer(in), 0, ec);
    got.append(in.data(), n);
  }
  CHECK(got == "HTTP/1.1 505 No\r\n\r\n");
}
