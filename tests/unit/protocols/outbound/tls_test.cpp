// Requests with TLS: only to a server that proves who it is.
#include <doctest/doctest.h>

#include <string>
#include <thread>
#include <utility>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/read_until.hpp>
#include <boost/asio/ssl.hpp>
#include <boost/asio/write.hpp>

#include "protocols/outbound/blocking.hpp"
#include "tests/harness/support/test_authority.hpp"

using namespace muster;
using namespace muster::outbound;
using muster::test::test_authority;

namespace {

namespace asio = boost::asio;
namespace ssl = boost::asio::ssl;
using asio::ip::tcp;

constexpr std::string_view end_of_request = "the end";
const std::string good_answer =
    "HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\nfine";

/// Takes one connection, reads a request that ends with `end_of_request`, sends
/// an answer. A client that breaks off ends it, too.
class tls_server {
public:
  tls_server(const test_authority& ca, const tls::identity& who,
             std::string answer = good_answer, bool is_proxy = false)
      : is_proxy_(is_proxy), context_(ssl::context::tls_server),
        listening_(io_, {asio::ip::make_address("127.0.0.1"), 0}) {
    context_.use_certificate_file(ca.certificate_file(who), ssl::context::pem);
    context_.use_private_key_file(ca.key_file(who), ssl::context::pem);
    thread_ = std::thread([this, text = std::move(answer)] { serve(text); });
  }
  ~tls_server() { thread_.join(); }

  std::uint16_t port() const { return listening_.local_endpoint().port(); }

  std::string tunnel_request;
  std::string request; ///< to be read once the answer is there

private:
  void serve(const std::string& text) {
    boost::system::error_code gone;
    ssl::stream<tcp::socket> client(io_, context_);
    listening_.accept(client.lowest_layer(), gone);
    if (is_proxy_) {
      asio::read_until(client.next_layer(),
                       asio::dynamic_buffer(tunnel_request), "\r\n\r\n", gone);
      const std::string accepted = "HTTP/1.1 200 OK\r\n\r\n";
      asio::write(client.next_layer(), asio::buffer(accepted), gone);
    }
    client.handshake(ssl::stream_base::server, gone);
    if (!gone)
      asio::read_until(client, asio::dynamic_buffer(request), end_of_request,
                       gone);
    if (!gone)
      asio::write(client, asio::buffer(text), gone);
    // Without a word of farewell, as when somebody cuts the connection.
    client.lowest_layer().close(gone);
  }

  const bool is_proxy_;
  asio::io_context io_;
  ssl::context context_;
  tcp::acceptor listening_;
  std::thread thread_;
};

result<response> post_to(std::uint16_t port, tls_options how,
                         std::string host = "127.0.0.1") {
  return fetch_blocking(
      {.url = {.host = std::move(host), .port = port, .path = "/token"},
       .method = "POST",
       .headers = {{"Content-Type", "text/plain"}, {"X-One", "1"}},
       .body = std::string(end_of_request)},
      {.timeout = std::chrono::minutes{1}, .tls = std::move(how)});
}

} // namespace

TEST_CASE("tls: a request with headers and a body") {
  const test_authority ca;
  const auto trusted = test::made(trust_store::read("ca", ca.own_file()));
  tls_server server(ca, ca.signs({"server", {"127.0.0.1"}}));
  const auto got = post_to(server.port(), {trusted});
  REQUIRE_MESSAGE(got, got.error().message);
  CHECK(got->status == 200);
  CHECK(got->body == "fine");
  CHECK(server.request.starts_with("POST /token HTTP/1.1\r\n"));
  for (const char* header : {"Content-Type: text/plain\r\n", "X-One: 1\r\n",
                             "Content-Length: 7\r\n"})
    CHECK_MESSAGE(server.request.contains(header), server.request);
}

TEST_CASE("tls: a name is checked as well as an address") {
  const test_authority ca;
  const auto trusted = test::made(trust_store::read("ca", ca.own_file()));
  tls_server server(ca, ca.signs({"server", {"localhost"}}));
  const auto got = post_to(server.port(), {trusted}, "localhost");
  REQUIRE_MESSAGE(got, got.error().message);
  CHECK(got->body == "fine");
}

TEST_CASE("tls: nothing is sent to an unverified server") {
  const test_authority ca;
  const test_authority other;
  const auto mine = test::made(trust_store::read("ca", ca.own_file()));
  const auto systems = test::made(trust_store::read("ca", ""));
  const tls::subject here{"server", {"127.0.0.1"}};
  const auto good = ca.signs(here);
  const auto of_other = other.signs(here);
  const auto next_address = ca.signs({"server", {"127.0.0.2"}});
  const auto name_only = ca.signs({"server", {"localhost"}});
  const auto expired = ca.signs(here, test_authority::from_to(-9, -1));
  struct row {
    const char* name;
    const tls::identity& who;
    trust_store_ptr trusted;
  };
  const std::vector<row> rows{{"another CA", of_other, mine},
                              {"not the system's", good, systems},
                              {"another address", next_address, mine},
                              {"a name", name_only, mine},
                              {"expired", expired, mine}};
  for (const auto& [name, who, trusted] : rows) {
    CAPTURE(name);
    std::string told;
    {
      tls_server server(ca, who);
      const auto got = post_to(server.port(), {trusted});
      REQUIRE_FALSE(got);
      CHECK(got.error().code == errc::unavailable);
      CHECK_MESSAGE(
          got.error().message.contains("certificate verification failed"),
          got.error().message);
      told = server.request;
    }
    CHECK(told.empty());
  }
}

TEST_CASE("tls: another server name, or no verification") {
  const test_authority ca;
  const auto trusted = test::made(trust_store::read("ca", ca.own_file()));
  for (const auto& how :
       {tls_options{.trusted = trusted, .server_name = "server.test"},
        tls_options{.trusted = trusted, .skip_verify = true}}) {
    tls_server server(ca, ca.signs({"server", {"server.test"}}));
    CHECK(post_to(server.port(), how));
  }
}

TEST_CASE("tls: a proxy gets CONNECT, and the server is still verified") {
  const test_authority ca;
  const auto trusted = test::made(trust_store::read("ca", ca.own_file()));
  for (const std::string name : {"server.test", "other.test"}) {
    tls_server proxy(ca, ca.signs({"server", {name}}), good_answer, true);
    const proxy_rules rules{.https_proxy = "ann:pw@127.0.0.1:"
                                           + std::to_string(proxy.port())};
    const auto got = fetch_blocking(
        {.url = {.host = "server.test"},
         .method = "POST",
         .body = std::string(end_of_request)},
        {.timeout = std::chrono::minutes{1},
         .tls = {trusted},
         .addresses = {.lookup = [](auto&) { return ip_addresses{}; }},
         .proxies = &rules});
    REQUIRE(got.has_value() == (name == "server.test"));
    if (!got)
      continue;
    CHECK(proxy.tunnel_request.starts_with("CONNECT server.test:443 HTTP"));
    CHECK(proxy.tunnel_request.contains("Proxy-Authorization: Basic YW5uOnB3"));
    CHECK(proxy.request.starts_with("POST / HTTP"));
    CHECK_FALSE(proxy.request.contains("Authorization"));
  }
}

TEST_CASE("tls: a truncated response is an error") {
  const test_authority ca;
  const auto trusted = test::made(trust_store::read("ca", ca.own_file()));
  tls_server server(ca, ca.signs({"server", {"127.0.0.1"}}),
                    "HTTP/1.1 200 OK\r\n\r\nhalf of");
  const auto got = post_to(server.port(), {trusted});
  REQUIRE_FALSE(got);
  CHECK(got.error().code == errc::unavailable);
}

TEST_CASE("tls: only a self-delimiting body may end without close_notify") {
  const test_authority ca;
  const auto trusted = test::made(trust_store::read("ca", ca.own_file()));
  const auto identity = ca.signs({"server", {"127.0.0.1"}});
  const auto body_of = [&](const std::string& rest) {
    const tls_server server(ca, identity, "HTTP/1.1 200 OK\r\n" + rest);
    const auto got =
        fetch_blocking({.url = {.host = "127.0.0.1", .port = server.port()},
                        .method = "POST",
                        .body = std::string(end_of_request)},
                       {.timeout = std::chrono::minutes{1},
                        .tls = {trusted},
                        .body = body_use::self_delimiting});
    return got ? got->body : got.error().message;
  };
  CHECK(body_of("\r\n{}") == "{}");
  for (const char* rest : {"Header: cut", "Content-Length: 3\r\n\r\n{}",
                           "Transfer-Encoding: chunked\r\n\r\n2\r\n{}\r\n"})
    CHECK(body_of(rest).ends_with("partial message"));
}

TEST_CASE("tls: the error for a file without certificates names its setting") {
  const test_authority ca;
  for (const auto& file :
       {ca.file("no certificate"), std::string("/no/file")}) {
    const auto got = trust_store::read("some.ca", file);
    REQUIRE_FALSE(got);
    CHECK(got.error().code == errc::failed_precondition);
    CHECK(got.error().message.starts_with("some.ca: "));
  }
}
