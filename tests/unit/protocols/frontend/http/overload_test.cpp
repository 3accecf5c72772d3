// Which requests an overloaded HTTP listener serves.
#include <doctest/doctest.h>

#include <future>
#include <string>
#include <string_view>

#include <boost/asio/post.hpp>

#include "tests/harness/support/busy_loops.hpp"
#include "tests/unit/protocols/frontend/http/fixture.hpp"

using namespace muster;
using namespace muster::test;

namespace {

/// The server reads the request only when the client has closed its side.
unsigned status_after_giving_up(running_server& server, std::string_view path) {
  auto client = server.client();
  CHECK(client.get("/fixed").status == 200);
  std::promise<void> has_closed;
  boost::asio::post(server.pool.io(0),
                    [closing = has_closed.get_future()] { closing.wait(); });
  client.send("GET " + std::string(path) + " HTTP/1.1\r\nHost: a\r\n\r\n");
  client.close_sending();
  has_closed.set_value();
  return client.read().status;
}

} // namespace

TEST_CASE("under overload, only requests that were given up are dropped") {
  auto settings = running_server::quick_settings();
  settings.limits = {};
  settings.overload = impatient_rules;
  running_server server(settings, 1);
  const busy_loops busy(server.pool, "127.0.0.1");
  CHECK(server.client().get("/counted").status == 200);
  CHECK(status_after_giving_up(server, "/health") == 200);
  CHECK(status_after_giving_up(server, "/heartbeat") == 200);
  const int calls_before = what_was_seen().calls;
  CHECK(status_after_giving_up(server, "/counted") == 503);
  // The one call is the request that opened the connection.
  CHECK(what_was_seen().calls == calls_before + 1);
}
