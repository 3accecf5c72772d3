// One request over a real socket, to a server that answers what a test wants.
#include <doctest/doctest.h>

#include <deque>
#include <functional>
#include <future>
#include <latch>
#include <thread>

#include <arpa/inet.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>

#include "actors/support/breakers/breaker.hpp"
#include "protocols/outbound/blocking.hpp"
#include "protocols/outbound/client.hpp"
#include "tests/harness/support/gzipped.hpp"

using namespace muster;
using namespace muster::outbound;

namespace {

/// Takes one connection, reads a head, sends `answer`, closes on request.
class one_answer {
public:
  explicit one_answer(std::string answer, bool stay_open = false)
      : listening_(socket(AF_INET, SOCK_STREAM, 0)) {
    sockaddr_in at{};
    at.sin_family = AF_INET;
    at.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof at;
    REQUIRE(bind(listening_, reinterpret_cast<sockaddr*>(&at), size) == 0);
    REQUIRE(getsockname(listening_, reinterpret_cast<sockaddr*>(&at), &size)
            == 0);
    REQUIRE(listen(listening_, 1) == 0);
    port = ntohs(at.sin_port);
    thread_ = std::thread([this, text = std::move(answer), stay_open] {
      serve(text, stay_open);
    });
  }
  ~one_answer() {
    shutdown(listening_, SHUT_RDWR); // in case nobody has connected
    thread_.join();
    close(listening_);
  }

  std::uint16_t port = 0;
  std::string head; ///< to be read once the answer is there
  std::latch asked{1};

private:
  void serve(const std::string& text, bool stay_open) {
    const int fd = accept(listening_, nullptr, nullptr);
    if (fd < 0)
      return;
    char buffer[4096];
    while (head.find("\r\n\r\n") == std::string::npos) {
      const auto got = recv(fd, buffer, sizeof buffer, 0);
      if (got <= 0)
        break;
      head.append(buffer, static_cast<std::size_t>(got));
    }
    asked.count_down();
    send(fd, text.data(), text.size(), MSG_NOSIGNAL);
    // Until the client has gone.
    while (stay_open && recv(fd, buffer, sizeof buffer, 0) > 0)
      ;
    close(fd);
  }

  int listening_;
  std::thread thread_;
};

constexpr milliseconds long_enough = std::chrono::minutes{1};

http_url local(std::uint16_t port, const std::string& target = "/list") {
  return {
      .is_secure = false, .host = "127.0.0.1", .port = port, .path = target};
}

result<response> ask(std::uint16_t port, const std::string& target = "/list",
                     call_options how = {.timeout = long_enough}) {
  return fetch_blocking({.url = local(port, target)}, std::move(how));
}

/// Makes every name resolve to these addresses.
auto resolving_to(const ip_addresses& addresses) {
  return [addresses](const std::string&) { return addresses; };
}

std::string redirect_to(const std::string& host, std::uint16_t port) {
  return "HTTP/1.1 302 Found\r\nLocation: http://" + host + ":"
         + std::to_string(port) + "/next\r\n\r\n";
}

/// Reads `expected` from a body that does not end, and then cancels.
boost::asio::awaitable<void> read_endless(http_stream& stream,
                                          std::string expected) {
  const auto opened = co_await stream.open();
  REQUIRE(opened.has_value());
  std::string body;
  while (body.size() < expected.size()) {
    const auto size = co_await stream.read(body);
    REQUIRE(size.value_or(0) > 0);
  }
  CHECK(body == expected);
  stream.cancel();
  const auto after = co_await stream.read(body);
  REQUIRE(!after.has_value());
  CHECK(after.error().what == failure::kind::cancelled);
}

} // namespace

TEST_CASE("fetch: a body delimited by length, chunks or connection close") {
  for (const char* text :
       {"HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\na:1\nb",
        "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n"
        "2\r\na:\r\n3\r\n1\nb\r\n0\r\n\r\n",
        "HTTP/1.0 200 OK\r\n\r\na:1\nb"}) {
    CAPTURE(text);
    std::string head;
    {
      one_answer server(text);
      const auto got = ask(server.port, "/nacos/serverlist?x=1");
      REQUIRE_MESSAGE(got, got.error().message);
      CHECK(got->status == 200);
      CHECK(got->body == "a:1\nb");
      CHECK(server.head.starts_with("GET /nacos/serverlist?x=1 HTTP/1.1\r\n"));
      CHECK(server.head.find("Host: 127.0.0.1:" + std::to_string(server.port))
            != std::string::npos);
    }
  }
}

TEST_CASE("fetch: other statuses are returned as responses") {
  one_answer server("HTTP/1.1 404 Not Found\r\nContent-Length: 4\r\n\r\nnone");
  const auto got = ask(server.port);
  REQUIRE(got);
  CHECK(got->status == 404);
  CHECK(got->body == "none");
}

TEST_CASE("fetch: an invalid response is reported with the address") {
  struct row {
    const char* text;
    errc code;
  };
  for (const auto& [text, code] :
       {row{"", errc::unavailable},
        row{"HTTP/1.1 200 OK\r\nContent-Length: 50\r\n\r\nshort",
            errc::unavailable},
        row{"SSH-2.0-OpenSSH\r\n\r\n", errc::data_loss}}) {
    CAPTURE(text);
    one_answer server(text);
    const auto got = ask(server.port);
    REQUIRE_FALSE(got);
    CHECK(got.error().code == code);
    CHECK(got.error().message.starts_with("127.0.0.1:"
                                          + std::to_string(server.port)));
  }
}

TEST_CASE("fetch: a body that is too long is not taken") {
  for (const bool told : {true, false}) {
    one_answer server((told ? "HTTP/1.1 200 OK\r\nContent-Length: 2000\r\n\r\n"
                            : "HTTP/1.1 200 OK\r\n\r\n")
                      + std::string(2000, 'x'));
    const auto got =
        ask(server.port, "/", {.timeout = long_enough, .body_bytes_max = 1999});
    REQUIRE_FALSE(got);
    CHECK(got.error().code == errc::data_loss);
  }
}

TEST_CASE("fetch: an unresponsive server times out") {
  for (const char* text :
       {"", "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nx"}) {
    one_answer server(text, true);
    const auto got = ask(server.port, "/", {.timeout = milliseconds{200}});
    REQUIRE_FALSE(got);
    CHECK(got.error().code == errc::deadline_exceeded);
  }
}

TEST_CASE("fetch: nobody listens") {
  std::uint16_t port = 0;
  {
    one_answer server("HTTP/1.1 200 OK\r\n\r\n");
    port = server.port;
    CHECK(ask(port));
  }
  const auto got = ask(port);
  REQUIRE_FALSE(got);
  CHECK(got.error().code == errc::unavailable);
}

TEST_CASE("fetch: a redirect is returned, not followed") {
  one_answer server("HTTP/1.1 302 Found\r\nLocation: http://127.0.0.1:1/\r\n"
                    "Content-Length: 0\r\n\r\n");
  const auto got = ask(server.port);
  REQUIRE(got);
  CHECK(got->status == 302);
}

TEST_CASE("fetch: a stop request ends the wait") {
  one_answer server("", true);
  std::stop_source stop;
  auto asking = std::async(std::launch::async, [&] {
    return ask(server.port, "/",
               {.timeout = std::chrono::hours(1), .stop = stop.get_token()});
  });
  server.asked.wait();
  stop.request_stop();
  const auto got = asking.get();
  REQUIRE_FALSE(got);
  CHECK(got.error().code == errc::cancelled);
}

TEST_CASE("fetch: a redirect is followed on request, through the filter") {
  for (const bool is_allowed : {true, false}) {
    one_answer second("HTTP/1.1 200 OK\r\n\r\nmoved");
    one_answer first(
        redirect_to(is_allowed ? "127.0.0.1" : "127.0.0.2", second.port));
    const auto got = fetch_blocking(
        {.url = local(first.port), .marker = "check"},
        {.timeout = long_enough,
         .addresses = {.allows = [](auto& ip) { return ip == "127.0.0.1"; }},
         .redirects = redirect_policy::any});
    REQUIRE(got.has_value() == is_allowed);
    if (!got) {
      CHECK(got.error().code == errc::permission_denied);
      continue;
    }
    CHECK(got->body == "moved");
    CHECK(second.head.starts_with(
        "GET /next HTTP/1.1\r\nX-Muster-Outbound: check\r\n"));
  }
}

TEST_CASE("fetch: a redirect to another host needs a filter that allows it") {
  const auto follow = [](const std::string& host,
                         decltype(call_options::redirect_allows) allows) {
    one_answer second("HTTP/1.1 200 OK\r\n\r\nmoved");
    one_answer first(redirect_to(host, second.port));
    const auto got = ask(first.port, "/",
                         {.timeout = long_enough,
                          .addresses = {.lookup = resolving_to({"127.0.0.1"})},
                          .redirects = redirect_policy::safe,
                          .redirect_allows = std::move(allows)});
    return got ? got->body : got.error().message;
  };
  const auto all = [](const std::string&) { return true; };
  const auto none = [](const std::string&) { return false; };
  CHECK(follow("127.0.0.1", nullptr) == "moved");
  CHECK(follow("127.0.0.1", none) == "moved");
  CHECK(follow("localhost", all) == "moved");
  CHECK(follow("localhost", none).ends_with("is in an allowed network"));
  CHECK(follow("localhost", nullptr).ends_with("to another host"));
}

TEST_CASE("fetch: where the status decides, no body can undo it") {
  const std::string ok = "HTTP/1.1 200 OK\r\n";
  const auto status_of = [](const std::string& text, body_use use,
                            bool stays_open = false) {
    const one_answer server(text, stays_open);
    const auto got =
        ask(server.port, "/",
            {.timeout = long_enough, .body_bytes_max = 9, .body = use});
    CHECK((!got || got->body.empty()));
    return got ? got->status : 0U;
  };
  for (const auto& text :
       {ok + "Content-Length: 9\r\n\r\nshort", ok + "\r\nlonger than the limit",
        ok + "Transfer-Encoding: chunked\r\n\r\nno chunk\n",
        ok + "Content-Encoding: gzip\r\n\r\n\x1f corrupt"}) {
    CAPTURE(text);
    CHECK(status_of(text, body_use::whole) == 0);
    CHECK(status_of(text, body_use::optional) == 200);
    CHECK(status_of(text, body_use::none) == 200);
  }
  CHECK(status_of(ok + "\r\nendless", body_use::none, true) == 200);
  CHECK(status_of(ok + "Content-Length: x\r\n\r\n", body_use::none) == 200);
}

TEST_CASE("fetch: the limit counts decoded bytes") {
  const std::string text(100'000, 'x');
  const auto packed = test::gzipped(text);
  const auto get = [&packed](std::size_t limit, header_list headers = {}) {
    const one_answer server("HTTP/1.1 200 OK\r\nContent-Encoding: gzip\r\n\r\n"
                            + packed);
    const auto got = fetch_blocking(
        {.url = local(server.port), .headers = std::move(headers)},
        {.timeout = long_enough, .body_bytes_max = limit});
    return got ? got->body : got.error().message;
  };
  CHECK((get(text.size()) == text));
  CHECK(get(text.size() - 1).ends_with("body limit exceeded"));
  CHECK((get(text.size(), {{"Accept-Encoding", "gzip"}}) == packed));
}

TEST_CASE("fetch: the tenth redirect is not followed") {
  std::deque<one_answer> chain;
  chain.emplace_back("HTTP/1.1 200 OK\r\n\r\n");
  while (chain.size() <= 10)
    chain.emplace_back(redirect_to("127.0.0.1", chain.back().port));
  const auto got =
      ask(chain.back().port, "/",
          {.timeout = long_enough, .redirects = redirect_policy::any});
  REQUIRE_FALSE(got);
  CHECK(got.error().message.ends_with("stopped after 10 redirects"));
}

TEST_CASE("fetch: an address that is silent or refuses does not stop it") {
  one_answer server("HTTP/1.1 200 OK\r\n\r\n");
  // A listener whose queue is full drops connection requests.
  sockaddr_in at{};
  at.sin_family = AF_INET;
  at.sin_addr.s_addr = htonl(INADDR_LOOPBACK + 1);
  at.sin_port = htons(server.port);
  const auto* silent_address = reinterpret_cast<const sockaddr*>(&at);
  const int silent = socket(AF_INET, SOCK_STREAM, 0);
  const int filler = socket(AF_INET, SOCK_STREAM, 0);
  // If another program has that address and port, only the refusal is tested.
  ip_addresses addresses{"127.0.0.3", "127.0.0.1"};
  if (bind(silent, silent_address, sizeof at) == 0) {
    REQUIRE(listen(silent, 0) == 0);
    REQUIRE(connect(filler, silent_address, sizeof at) == 0);
    pollfd queued{silent, POLLIN, 0};
    REQUIRE(poll(&queued, 1, -1) == 1);
    addresses.insert(addresses.begin(), "127.0.0.2");
  }
  CHECK(ask(server.port, "/",
            {.timeout = long_enough,
             .addresses = {.lookup = resolving_to(addresses)}}));
  close(filler);
  close(silent);
}

TEST_CASE("fetch: a lookup that never ends runs into the deadline") {
  const auto got =
      ask(1, "/",
          {.timeout = milliseconds{20},
           .addresses = {.lookup = [](auto&) { return std::nullopt; }}});
  REQUIRE_FALSE(got);
  CHECK(got.error().code == errc::deadline_exceeded);
}

TEST_CASE("fetch: a proxy gets the whole URL, but cannot bypass the filter") {
  one_answer proxy("HTTP/1.1 200 OK\r\n\r\n");
  const proxy_rules rules{.http_proxy =
                              "127.0.0.1:" + std::to_string(proxy.port)};
  request what{.url = local(1)};
  what.url.host = "server.test";
  call_options how{.timeout = long_enough,
                   .addresses = {.allows = [](auto&) { return false; },
                                 .lookup = resolving_to({"127.0.0.1"})},
                   .proxies = &rules};
  const auto refused = fetch_blocking(what, how);
  REQUIRE_FALSE(refused);
  CHECK(refused.error().code == errc::permission_denied);
  how.addresses.allows = nullptr;
  REQUIRE(fetch_blocking(what, how));
  CHECK(proxy.head.starts_with("GET http://server.test:1/list HTTP/1.1\r\n"));
}

TEST_CASE("stream: a body is delivered before it ends") {
  one_answer server("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n"
                    "3\r\none\r\n3\r\ntwo\r\n",
                    true);
  boost::asio::io_context io;
  http_stream stream(io.get_executor(), {.url = local(server.port)},
                     {.timeout = long_enough});
  boost::asio::co_spawn(io, read_endless(stream, "onetwo"),
                        [](const std::exception_ptr& thrown) {
                          if (thrown)
                            std::rethrow_exception(thrown);
                        });
  io.run();
}

TEST_CASE("fetch: only an unreachable server opens the breaker") {
  breakers::configure({.failures = 1, .window = std::chrono::hours{1}});
  call_options how{.timeout = long_enough,
                   .breaker = std::make_shared<breakers::breaker>("test")};
  breakers::configure({});
  for (const char* text : {"HTTP/1.1 401 No\r\n\r\n", "HTTP/1.1 500\n\n", ""}) {
    const one_answer server(text);
    CHECK(ask(server.port, "/", how).has_value() == (*text != 0));
    CHECK(how.breaker->state() == breaker_state::closed);
  }
  how.addresses.lookup = resolving_to({});
  CHECK_FALSE(ask(1, "/", how));
  REQUIRE(breakers::list().size() == 1);
  CHECK(breakers::list().front().state == breaker_state::open);
  how.breaker.reset();
  CHECK(breakers::list().empty());
}
