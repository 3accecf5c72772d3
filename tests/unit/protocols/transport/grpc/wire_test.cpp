// What the server says to odd requests, by TLS and to other protocols.
#include <doctest/doctest.h>

#include <atomic>
#include <chrono>
#include <fstream>
#include <string>

#include <boost/asio/buffer.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>

#include "actors/support/tls/certificates.hpp"
#include "protocols/transport/http2/delayed_resets.hpp"
#include "protocols/transport/net/tls_context.hpp"
#include "tests/harness/support/busy_loops.hpp"
#include "tests/harness/support/grpc_client.hpp"
#include "tests/harness/support/http2_client.hpp"
#include "tests/harness/support/temporary_directory.hpp"
#include "tests/unit/protocols/transport/grpc/fixture.hpp"

using namespace muster;
using namespace muster::test;
using namespace std::chrono_literals;
using namespace std::string_literals;

namespace {

const std::string hello = "\0\0\0\0\5hello"s;

http2_client::fields call_of(const std::string& path) {
  return {{":method", "POST"},
          {":scheme", "http"},
          {":path", path},
          {":authority", "test"},
          {"content-type", "application/grpc"},
          {"te", "trailers"}};
}

http2_answer& wait_closed(http2_client& client, std::int32_t id) {
  const auto until = std::chrono::steady_clock::now() + patience;
  while (!client[id].closed && client.step(10ms)
         && std::chrono::steady_clock::now() < until) {
  }
  REQUIRE(client[id].closed);
  return client[id];
}

/// The answer, once its stream is closed.
http2_answer& ask(http2_client& client, const http2_client::fields& head,
                  std::string body = hello, bool end = true) {
  return wait_closed(client, client.request(head, std::move(body), end));
}

} // namespace

TEST_CASE("a response has headers, message, status; a refusal is one frame") {
  rpc_fixture f;
  http2_client client(f.port());
  auto& good = ask(client, call_of(echo));
  CHECK(good.head[":status"] == "200");
  CHECK(good.head["content-type"] == "application/grpc");
  CHECK(good.body.ends_with("|hello"));
  CHECK(good.data_frames == 1);
  CHECK(good.trailers
        == std::map<std::string, std::string>{{"grpc-status", "0"}});
  CHECK(good.closed == 0);
  auto& bad = ask(client, call_of("/test/Echo"));
  CHECK(bad.head[":status"] == "200");
  CHECK(bad.head["grpc-status"] == "12");
  CHECK(bad.data_frames == 0);
}

TEST_CASE("odd requests are refused each in its way, the connection stays") {
  rpc_fixture f;
  http2_client client(f.port());
  struct row {
    const char* what;
    std::size_t place; ///< of the field that is changed; 9 = a new one
    std::pair<std::string, std::string> field;
    std::string http, grpc;
  };
  const row rows[] = {
      {"GET", 0, {":method", "GET"}, "405", "13"},
      {"text", 4, {"content-type", "text/plain"}, "415", "13"},
      {"web", 4, {"content-type", "application/grpc-web"}, "415", "13"},
      {"proto", 4, {"content-type", "application/grpc+proto"}, "200", ""},
      {"parameter", 4, {"content-type", "application/grpc;x=y"}, "200", ""},
      {"no te", 5, {"x", "y"}, "200", ""},
      {"timeout", 9, {"grpc-timeout", "soon"}, "400", "13"},
      {"coding", 9, {"grpc-encoding", "snappy"}, "200", "12"},
      {"padded coding", 9, {"grpc-encoding", "snappy "}, "200", "12"},
      {"identity", 9, {"grpc-encoding", "identity"}, "200", ""},
  };
  for (const auto& r : rows) {
    CAPTURE(r.what);
    auto head = call_of(echo);
    if (r.place < head.size())
      head[r.place] = r.field;
    else
      head.push_back(r.field);
    auto& answer = ask(client, head);
    CHECK(answer.head[":status"] == r.http);
    CHECK(answer.head["grpc-status"] == r.grpc);
    CHECK((r.grpc != "12" || answer.head["grpc-accept-encoding"] == "gzip"));
  }
  CHECK(f.server->connections() == 1);
}

TEST_CASE("a unary call has one message, and is answered when it is over") {
  rpc_fixture f;
  http2_client client(f.port());
  CHECK(ask(client, call_of(echo), "").head["grpc-status"] == "12");
  CHECK(ask(client, call_of(echo), hello + hello).head["grpc-status"] == "12");
  const auto id = client.request(call_of(echo), hello, false);
  for (int i = 0; i < 5; ++i)
    client.step(10ms);
  CHECK(client[id].head.empty());
  client.add(id, "", true);
  while (!client[id].closed && client.step(10ms)) {
  }
  CHECK(client[id].trailers["grpc-status"] == "0");
  CHECK_FALSE(client[id].reset);
}

TEST_CASE("a call that never arrives whole is given up") {
  rpc::server_settings settings;
  settings.receive_timeout = 50ms;
  rpc_fixture f(settings);
  http2_client client(f.port());
  CHECK(ask(client, call_of(echo), hello, false).head["grpc-status"] == "4");
}

TEST_CASE("streams end with their status before the server sends GOAWAY") {
  rpc_fixture f;
  http2_client client(f.port());
  const auto id = client.request(call_of(talk), hello, false);
  while (client[id].body.empty())
    REQUIRE(client.step(10ms));
  f.wait_stream()->out->close({errc::unavailable, "moving"});
  std::jthread stopping([&] { f.server->stop(patience); });
  while (client.goaways.empty() && client.step(10ms)) {
  }
  CHECK(client[id].trailers["grpc-status"] == "14");
  CHECK(client[id].closed.has_value());
  while (client.step(10ms)) {
  }
  stopping.join();
  CHECK(f.server->connections() == 0);
}

TEST_CASE("metadata arrives as it was sent, binary ones can be read") {
  rpc_fixture f;
  http2_client client(f.port());
  auto head = call_of(header);
  head.emplace_back("x", " b ");
  head.emplace_back("y-bin", "AAH/");
  CHECK(ask(client, head, "\0\0\0\0\5y-bin"s).body == "\0\0\0\0\4AAH/"s);
  CHECK(ask(client, head, "\0\0\0\0\4none"s).body == "\0\0\0\0\0"s);
}

TEST_CASE("a product's metadata is sent in response headers and trailers") {
  rpc_fixture f;
  http2_client client(f.port());
  auto& good = ask(client, call_of(labelled), "\0\0\0\0\0"s);
  CHECK(good.head["x-head"] == "a");
  CHECK(good.trailers
        == std::map<std::string, std::string>{{"grpc-status", "0"},
                                              {"x-end", "b"}});
  auto& bad = ask(client, call_of(labelled));
  CHECK(bad.head["grpc-status"] == "10");
  CHECK(bad.head["x-head"] == "a");
  CHECK(bad.head["x-end"] == "b");
  auto head = call_of(talk);
  head.emplace_back("x", "c");
  auto& stream = ask(client, head);
  CHECK(stream.head["x-head"] == "c");
  CHECK(stream.trailers["x-end"] == "c");
}

TEST_CASE("a half-closed client still gets all responses") {
  rpc_fixture f;
  http2_client client(f.port());
  const std::string text(40'000, 'x');
  const auto message = "\0\0\0\x9C\x40"s + text;
  std::string all;
  for (int i = 0; i < 10; ++i)
    all += message;
  auto& answer = ask(client, call_of(talk), all);
  CHECK(answer.body.size() == 10 * (5 + 4 + text.size()));
  CHECK(answer.trailers["grpc-status"] == "0");
}

TEST_CASE("a stream may go on after the client's last message") {
  rpc_fixture f;
  http2_client client(f.port());
  auto head = call_of(talk);
  head.emplace_back("x", "stay");
  const auto id = client.request(head, hello);
  while (client[id].body.empty())
    REQUIRE(client.step(10ms));
  const auto out = f.wait_stream()->out;
  CHECK(out->write({.text = "more"}));
  out->close({errc::ok, {}});
  CHECK(wait_closed(client, id).body.ends_with("more"));
  CHECK(client[id].trailers["grpc-status"] == "0");
}

TEST_CASE("TLS and plaintext clients share a port, if allowed") {
  const temporary_directory at;
  const auto now = system_clock().wall();
  const auto own =
      tls::issue({"test", {"localhost"}}, {now - 24h, now + 24h}, nullptr);
  REQUIRE(own);
  const auto put = [&](const char* name, const std::string& text) {
    auto path = (at.path() / name).string();
    std::ofstream(path) << text;
    return path;
  };
  const auto certificate = *tls::to_pem(*own->certificate);
  net::tls_settings wanted;
  wanted.files.certificate = put("certificate", certificate);
  wanted.files.key = put("key", *tls::to_pem(*own->key));
  const auto tls = net::tls_context::load(wanted);
  REQUIRE_MESSAGE(tls, tls.error().message);
  rpc::server_settings settings;
  settings.tls = *tls;
  SUBCASE("both") {}
  SUBCASE("TLS only") {
    settings.plain_too = false;
  }
  rpc_fixture f(settings);
  grpc::SslCredentialsOptions trusted;
  trusted.pem_root_certs = certificate;
  grpc_client secret(f.port(), {}, grpc::SslCredentials(trusted));
  const std::string text(3'000'000, 'x');
  const auto answer = secret.call(echo, text);
  CHECK_MESSAGE(answer.status.ok(), answer.status.error_message());
  CHECK(answer.bytes.ends_with("|" + text));
  grpc_client plain(f.port());
  CHECK(plain.call(echo, "x", 2s).status.ok() == settings.plain_too);
}

TEST_CASE("an HTTP/1.1 client gets an HTTP/1.1 response") {
  rpc_fixture f;
  boost::asio::io_context io;
  boost::asio::ip::tcp::socket client(io);
  client.connect({boost::asio::ip::address_v4::loopback(), f.port()});
  client.send(boost::asio::buffer("GET / HTTP/1.1\r\nHost: x\r\n\r\n"s));
  boost::system::error_code ec;
  std::string got;
  std::array<char, 1000> in{};
  while (!ec)
    got.append(in.data(), client.receive(boost::asio::buffer(in), 0, ec));
  CHECK(got.starts_with("HTTP/1.1 505 "));
  CHECK(got.ends_with("gRPC clients.\n"));
}

TEST_CASE("delayed resets: only refusals wait, and they leave together") {
  const auto refusal = "\0\0\x04\x03\0\0\0\0\x07\0\0\0\x0b"s;
  const auto cancellation = "\0\0\x04\x03\0\0\0\0\x07\0\0\0\x08"s;
  const auto window_update = "\0\0\x04\x08\0\0\0\0\x07\0\0\0\x0b"s;
  CHECK(http2::delayed_resets::is_refusal(refusal));
  CHECK_FALSE(http2::delayed_resets::is_refusal(cancellation));
  CHECK_FALSE(http2::delayed_resets::is_refusal(window_update));
  http2::delayed_resets resets;
  const http2::delayed_resets::time_point start{};
  resets.add(refusal, start + 1s);
  resets.add(refusal, start + 2s);
  CHECK(resets.due() == start + 1s);
  CHECK(resets.take() == refusal + refusal);
  CHECK(resets.due() == http2::delayed_resets::time_point::max());
}

TEST_CASE("a backlog of late calls is reset, and the connection goes on") {
  std::atomic<std::size_t> dropped = 0;
  rpc::server_settings settings;
  settings.overload = impatient_rules;
  SUBCASE("at once") {}
  SUBCASE("after a delay") {
    settings.overload.max_wait = 1ms;
  }
  settings.on_dropped = [&dropped](std::string_view) { ++dropped; };
  rpc_fixture server(settings);
  http2_client client(server.port());
  // More than the connection's window and its allowance of resets.
  constexpr std::size_t enough_resets = 6'000;
  const auto request = "\0\0\0\x0b\xb8"s + std::string(3'000, 'x');
  std::size_t resets = 0;
  {
    const busy_loops busy(server.pool, "ipv4:127.0.0.1");
    for (int round = 0; round < 1'000 && resets < enough_resets; ++round) {
      std::vector<std::int32_t> calls(200);
      for (auto& call : calls)
        call = client.request(call_of(header), request);
      for (const auto call : calls)
        resets += wait_closed(client, call).reset == NGHTTP2_ENHANCE_YOUR_CALM
                      ? 1
                      : 0;
    }
  }
  CHECK(resets >= enough_resets);
  CHECK(dropped == resets);
  // The first attempts can still be behind the bodies of late calls.
  std::string status;
  for (int attempt = 0; attempt < 100 && status.empty(); ++attempt)
    status = ask(client, call_of(echo)).trailers["grpc-status"];
  CHECK(status == "0");
  CHECK(client.goaways.empty());
}
