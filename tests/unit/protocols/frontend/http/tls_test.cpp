#include <future>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include <boost/asio/post.hpp>
#include <doctest/doctest.h>
#include <openssl/err.h>
#include <openssl/pkcs12.h>
#include <openssl/ssl.h>

#include "protocols/frontend/pipeline/traffic_control.hpp"
#include "protocols/transport/net/tls_context.hpp"
#include "tests/harness/support/busy_loops.hpp"
#include "tests/harness/support/test_authority.hpp"
#include "tests/unit/protocols/frontend/http/fixture.hpp"

using namespace muster;
using namespace muster::test;
using namespace std::chrono_literals;

namespace {

constexpr std::string_view closing_get =
    "GET /fixed HTTP/1.1\r\nHost: t\r\nConnection: close\r\n\r\n";

net::tls_settings papers_of(const test_authority& ca, const std::string& host) {
  const auto who = ca.signs({"server", {host}});
  net::tls_settings s;
  s.files = {ca.own_file(), ca.certificate_file(who), ca.key_file(who), {}};
  s.names = {{"tls.ca", "tls.cert", "tls.key"}, "tls.protocols", "tls.ciphers"};
  return s;
}

http::server_settings secure(std::shared_ptr<const net::tls_context> with,
                             bool plain_too = true) {
  auto s = running_server::quick_settings();
  // A handshake takes its time where many tests run at once.
  s.limits = {};
  s.tls = {std::move(with), plain_too};
  return s;
}

/// What a client trusts, and who it says it is.
class trust {
public:
  explicit trust(const test_authority& ca)
      : context_(SSL_CTX_new(TLS_client_method()), SSL_CTX_free) {
    SSL_CTX_load_verify_locations(get(), ca.own_file().c_str(), nullptr);
    SSL_CTX_set_verify(get(), SSL_VERIFY_PEER, nullptr);
  }
  SSL_CTX* get() const { return context_.get(); }
  void show(const test_authority& ca, const tls::identity& who) const {
    SSL_CTX_use_certificate_file(get(), ca.certificate_file(who).c_str(),
                                 SSL_FILETYPE_PEM);
    SSL_CTX_use_PrivateKey_file(get(), ca.key_file(who).c_str(),
                                SSL_FILETYPE_PEM);
  }

private:
  std::unique_ptr<SSL_CTX, decltype(&SSL_CTX_free)> context_;
};

std::string shown_to(const raw_client& c) {
  const std::unique_ptr<X509, decltype(&X509_free)> shown{
      SSL_get1_peer_certificate(c.tls()), X509_free};
  return shown ? made(tls::to_pem(*shown)) : std::string{};
}

std::string client_hello(const trust& client) {
  const std::unique_ptr<SSL, decltype(&SSL_free)> ssl{SSL_new(client.get()),
                                                      SSL_free};
  auto* const output = BIO_new(BIO_s_mem());
  SSL_set_bio(ssl.get(), BIO_new(BIO_s_mem()), output);
  SSL_connect(ssl.get());
  std::string hello(BIO_ctrl_pending(output), '\0');
  BIO_read(output, hello.data(), static_cast<int>(hello.size()));
  return hello;
}

std::string why_not(const net::tls_settings& s) {
  const auto loaded = net::tls_context::load(s);
  return loaded ? std::string{} : loaded.error().message;
}

} // namespace

TEST_CASE("one port serves both TLS and plaintext") {
  const test_authority ca;
  running_server s(secure(made(net::tls_context::load(papers_of(ca, "a")))));
  auto c = s.client();
  REQUIRE(c.secure(trust(ca).get()));
  CHECK(c.get("/fixed").body == "fixed body");
  CHECK(c.get("/app/echo?a=1").body == "a=1;|");
  CHECK(s.client().get("/fixed").body == "fixed body");
}

TEST_CASE("a busy loop shakes hands in turns, unless the client has left") {
  const test_authority ca;
  const trust trusted(ca);
  auto settings = secure(made(net::tls_context::load(papers_of(ca, "a"))));
  settings.overload = impatient_rules;
  settings.traffic = std::make_shared<common::traffic_control>(
      common::traffic_limits{}, std::span<const std::string_view>{},
      system_clock());
  running_server s(settings, 1);
  auto impatient = s.client();
  std::packaged_task<bool()> block_loop([&] {
    impatient.send(client_hello(trusted));
    impatient.close_sending();
    return fall_behind(s.pool.io(0));
  });
  const auto turns_before = common::all_turns().count;
  auto is_behind = block_loop.get_future();
  boost::asio::post(s.pool.io(0),
                    [task = std::move(block_loop)]() mutable { task(); });
  REQUIRE(is_behind.get());
  CHECK(impatient.closed());
  CHECK(impatient.unread().empty());
  CHECK(settings.traffic->was_overloaded(1h));

  auto patient = s.client();
  REQUIRE(patient.secure(trusted.get()));
  CHECK(common::all_turns().count == turns_before + 2);
  CHECK(patient.get("/fixed").status == 200);
}

TEST_CASE("a plaintext client gets an error if TLS is required") {
  const test_authority ca;
  running_server s(
      secure(made(net::tls_context::load(papers_of(ca, "a"))), false));
  auto plain = s.client();
  const auto answer = plain.get("/fixed");
  CHECK(answer.status == 400);
  CHECK(answer.body.find("HTTPS") != std::string::npos);
  CHECK(plain.closed());
  auto c = s.client();
  REQUIRE(c.secure(trust(ca).get()));
  CHECK(c.get("/fixed").status == 200);
}

TEST_CASE("large bodies and many requests at once pass through TLS") {
  const test_authority ca;
  running_server s(secure(made(net::tls_context::load(papers_of(ca, "a")))));
  auto c = s.client();
  REQUIRE(c.secure(trust(ca).get()));
  // More than a socket takes at once, so that writes are cut anywhere.
  constexpr std::size_t size = 20'000'000;
  CHECK(c.get("/big/" + std::to_string(size)).body == std::string(size, 'b'));
  const std::string body(90'000, 'x');
  c.send("POST /echo HTTP/1.1\r\nHost: t\r\nContent-Length: "
         + std::to_string(body.size()) + "\r\n\r\n" + body);
  CHECK(c.read().body == "|" + body);
  std::string many;
  for (int i = 0; i < 200; ++i)
    many += "GET /items/" + std::to_string(i) + " HTTP/1.1\r\nHost: t\r\n\r\n";
  c.send(many);
  for (int i = 0; i < 200; ++i)
    CHECK(c.read().body
          == std::to_string(i) + " of /items/" + std::to_string(i));
}

TEST_CASE("a held request ends with its client also by TLS") {
  const test_authority ca;
  running_server s(secure(made(net::tls_context::load(papers_of(ca, "a")))));
  auto c = s.client();
  REQUIRE(c.secure(trust(ca).get()));
  c.send("GET /hold HTTP/1.1\r\nHost: t\r\n\r\n");
  REQUIRE(eventually([] { return what_was_seen().holding == 1; }));
  SUBCASE("clean shutdown") {
    SSL_shutdown(c.tls());
  }
  SUBCASE("abrupt disconnect") {
    c.close();
  }
  CHECK(eventually([] { return what_was_seen().holding == 0; }));
}

TEST_CASE("the end of a response is distinguishable from truncation") {
  const test_authority ca;
  running_server s(secure(made(net::tls_context::load(papers_of(ca, "a")))));
  auto c = s.client();
  REQUIRE(c.secure(trust(ca).get()));
  c.send(closing_get);
  CHECK(c.read().status == 200);
  char byte = 0;
  const auto end = SSL_read(c.tls(), &byte, 1);
  CHECK(SSL_get_error(c.tls(), end) == SSL_ERROR_ZERO_RETURN);
}

TEST_CASE("certificates of clients are judged by the CA") {
  const test_authority ca;
  const test_authority other;
  auto wanted = papers_of(ca, "a");
  wanted.clients = net::client_certificates::required;
  running_server s(secure(made(net::tls_context::load(wanted))));
  const trust with(ca);
  // In TLS 1.3 the client hears of a refusal only after its handshake.
  const auto served = [&] {
    auto c = s.client();
    return c.secure(with.get()) && c.get("/fixed").status == 200;
  };
  CHECK_FALSE(served());
  with.show(other, other.signs({"stranger"}));
  CHECK_FALSE(served());
  with.show(ca, ca.signs({"friend"}));
  CHECK(served());
}

TEST_CASE("a renewed certificate is shown to new connections only") {
  const test_authority ca;
  const auto context = made(net::tls_context::load(papers_of(ca, "a")));
  running_server s(secure(context));
  const trust with(ca);
  auto old = s.client();
  REQUIRE(old.secure(with.get()));
  context->renew(*made(net::tls_context::load(papers_of(ca, "b"))));
  auto fresh = s.client();
  REQUIRE(fresh.secure(with.get()));
  CHECK(shown_to(old) != shown_to(fresh));
  CHECK(old.get("/fixed").status == 200);
  CHECK(fresh.get("/fixed").status == 200);
}

TEST_CASE("a handshake that is never finished ends") {
  const test_authority ca;
  auto settings = secure(made(net::tls_context::load(papers_of(ca, "a"))));
  settings.limits = quick_limits();
  running_server s(settings);
  auto c = s.client();
  c.send("\x16\x03\x01");
  CHECK(c.closed());
  CHECK(eventually([&] { return s.server->connections() == 0; }));
}

TEST_CASE("a key store has certificate and key in one") {
  const test_authority ca;
  const auto who = ca.signs({"server", {"a"}});
  const std::unique_ptr<PKCS12, decltype(&PKCS12_free)> store{
      PKCS12_create("word", "server", who.key.get(), who.certificate.get(),
                    nullptr, 0, 0, 0, 0, 0),
      PKCS12_free};
  unsigned char* bytes = nullptr;
  const auto size = i2d_PKCS12(store.get(), &bytes);
  REQUIRE(size > 0);
  net::tls_settings s;
  s.names = {{"tls.ca", "tls.cert", "tls.key"}, "tls.protocols", "tls.ciphers"};
  s.files.may_be_store = true;
  s.files.certificate = ca.file(
      {reinterpret_cast<const char*>(bytes), static_cast<std::size_t>(size)});
  OPENSSL_free(bytes);
  CHECK(why_not(s).find("wrong password for") != std::string::npos);
  s.files.password = "word";
  running_server node(secure(made(net::tls_context::load(s))));
  auto c = node.client();
  REQUIRE(c.secure(trust(ca).get()));
  CHECK(shown_to(c) == made(tls::to_pem(*who.certificate)));
  s.files.certificate = ca.file("\xFE\xED\xFE\xED and more");
  CHECK(why_not(s).find("keytool") != std::string::npos);
}

TEST_CASE("wrong TLS settings name the one at fault") {
  const test_authority ca;
  const auto good = papers_of(ca, "a");
  CHECK(why_not(good).empty());
  const auto why = [&](auto change) {
    auto s = good;
    change(s);
    return why_not(s);
  };
  CHECK(why([](auto& s) {
          s.files.certificate = "/nowhere";
        }).starts_with("tls.cert: /nowhere cannot be read"));
  CHECK(why([&](auto& s) {
          s.files.key = ca.key_file(ca.signs({"x"}));
        }).starts_with("tls.key: "));
  CHECK(why([](auto& s) {
          s.versions = "TLSv1.2, TLSv1.1";
        }).starts_with("tls.protocols: TLSv1.1 "));
  CHECK(
      why([](auto& s) { s.ciphers = "no-such"; }).starts_with("tls.ciphers: "));
  CHECK(why([](auto& s) {
          s.files.ca.clear();
          s.clients = net::client_certificates::optional;
        }).starts_with("tls.ca: "));
  // OpenSSL's names and the standard's, which Java uses.
  CHECK(why([](auto& s) {
          s.versions = "TLSv1.2,TLSv1.3";
          s.ciphers = "ECDHE-ECDSA-AES128-GCM-SHA256,"
                      "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384,"
                      "TLS_AES_128_GCM_SHA256";
        }).empty());
}
