#include <future>

#include <doctest/doctest.h>

#include "tests/unit/protocols/frontend/http/fixture.hpp"

using namespace muster;
using namespace muster::test;

namespace {

/// The response's body, or the error's message.
boost::asio::awaitable<void>
fetch_locally(http::local_client client, std::string_view target,
              http::local_client::options limits,
              std::shared_ptr<std::promise<std::string>> text) {
  http::request message;
  message.target = target;
  message.peer_ip = "127.0.0.9";
  auto pending = client.send(std::move(message), limits);
  const auto received = co_await std::move(pending);
  text->set_value(received ? std::string(received->body_view())
                           : received.error().message);
}

std::future<std::string>
get_locally(running_server& from, std::string_view target,
            std::stop_token stop = {},
            milliseconds timeout = milliseconds{60'000}) {
  const auto text = std::make_shared<std::promise<std::string>>();
  auto out = text->get_future();
  const http::local_client::options limits{timeout, std::move(stop), 100};
  from.pool.spawn(
      [client = from.server->make_local_client(), target, limits, text] {
        return fetch_locally(client, target, limits, text);
      });
  return out;
}

} // namespace

TEST_CASE("a local client states its address and collects a limited body") {
  running_server s;
  CHECK(get_locally(s, "/whoami").get() == "127.0.0.9");
  CHECK(get_locally(s, "/parts/2").get() == "part 0\npart 1\n");
  CHECK(get_locally(s, "/parts/99").get() == "the response is too large");
  s.server->stop();
  CHECK(get_locally(s, "/whoami").get() == "the port is closed");
}

TEST_CASE("a timeout, a stop and a shutdown each end a held local request") {
  running_server s;
  CHECK(get_locally(s, "/hold", {}, milliseconds{20}).get() == "held ");
  std::stop_source stop;
  auto stopped = get_locally(s, "/hold", stop.get_token());
  auto drained = get_locally(s, "/hold");
  CHECK(eventually([] { return what_was_seen().holding == 2; }));
  stop.request_stop();
  CHECK(stopped.get() == "held ");
  s.server->stop();
  CHECK(drained.get() == "held ");
  CHECK(what_was_seen().gone == 3);
}
