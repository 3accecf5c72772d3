// Which work goes to the worker loops, and what happens to it while it waits.
#include <doctest/doctest.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <future>
#include <memory>
#include <string>
#include <string_view>
#include <thread>
#include <utility>

#include "protocols/base/async/io_pool.hpp"
#include "protocols/base/async/offload.hpp"
#include "protocols/base/async/worker_loop.hpp"
#include "protocols/frontend/http/worker_call.hpp"
#include "tests/harness/support/http2_client.hpp"
#include "tests/unit/protocols/transport/grpc/fixture.hpp"

using namespace muster;
using namespace std::chrono_literals;
using boost::asio::awaitable;

namespace {

constexpr auto worker_test_timeout = 120s;

struct example_request {
  unsigned traits = 0;
  std::string_view query = {};
  std::size_t body_bytes = 0;
  bool long_poll = false;
};

bool stays_on_io_thread(const example_request& example) {
  constexpr std::string_view bulk_params[] = {"search"};
  const common::route row{.verb = http::method::get,
                          .pattern = "/a",
                          .needs = common::always_public,
                          .long_poll = example.long_poll,
                          .traits = example.traits,
                          .bulk_params = bulk_params};
  const std::string body(example.body_bytes, 'x');
  http::request asked;
  asked.query = example.query;
  asked.body = body;
  return http::runs_on_io_thread(row, asked);
}

/// Keeps one worker loop computing for as long as it lives. It starts after
/// everything that was queued on that loop.
class busy_worker {
public:
  explicit busy_worker(common::io_pool& pool) {
    const auto started = std::make_shared<std::promise<std::thread::id>>();
    auto thread = started->get_future();
    const auto released = release_.get_future().share();
    pool.spawn([started, released] { return occupy(started, released); });
    REQUIRE(thread.wait_for(worker_test_timeout) == std::future_status::ready);
    thread_ = thread.get();
  }
  ~busy_worker() { release_.set_value(); }
  busy_worker(const busy_worker&) = delete;

  std::thread::id thread() const { return thread_; }

private:
  static awaitable<void>
  occupy(std::shared_ptr<std::promise<std::thread::id>> started,
         std::shared_future<void> released) {
    std::function<awaitable<void>()> task = [&]() -> awaitable<void> {
      started->set_value(std::this_thread::get_id());
      released.wait();
      co_return;
    };
    [[maybe_unused]] const auto ran =
        co_await common::run_in_worker_loop(std::move(task));
  }

  std::promise<void> release_;
  std::thread::id thread_;
};

std::int32_t start_call(test::http2_client& client, const char* path,
                        std::size_t message_bytes) {
  std::string framed(1, '\0');
  for (const unsigned shift : {24U, 16U, 8U, 0U})
    framed.push_back(static_cast<char>(message_bytes >> shift));
  framed.append(message_bytes, 'x');
  return client.request({{":method", "POST"},
                         {":scheme", "http"},
                         {":path", path},
                         {":authority", "test"},
                         {"content-type", "application/grpc"}},
                        std::move(framed));
}

void step_until(test::http2_client& client, const std::function<bool()>& done) {
  const auto until = std::chrono::steady_clock::now() + worker_test_timeout;
  while (!done() && client.step(10ms)
         && std::chrono::steady_clock::now() < until) {
  }
  REQUIRE(done());
}

/// Returns when the server has handled all that the client has sent. That takes
/// two calls, because a session writes before it reports closed streams.
void wait_until_handled(test::http2_client& client) {
  for (int call = 0; call < 2; ++call) {
    const auto id = start_call(client, test::echo, 1);
    step_until(client, [&] { return client[id].closed.has_value(); });
  }
}

} // namespace

TEST_CASE("only rows that say so stay on the I/O thread") {
  using namespace common::route_trait;
  CHECK(stays_on_io_thread({.traits = io_thread}));
  CHECK(stays_on_io_thread({.traits = probe}));
  CHECK(stays_on_io_thread({.traits = io_thread, .query = "dataId=a"}));
  CHECK_FALSE(stays_on_io_thread({}));
  CHECK_FALSE(stays_on_io_thread({.traits = check_target}));
  CHECK_FALSE(stays_on_io_thread({.traits = io_thread, .query = "search=a"}));
}

TEST_CASE("a large body goes to a worker loop, unless the request can wait") {
  example_request put{.traits = common::route_trait::io_thread,
                      .body_bytes = common::large_input_bytes};
  CHECK(stays_on_io_thread(put));
  ++put.body_bytes;
  CHECK_FALSE(stays_on_io_thread(put));
  put.long_poll = true;
  CHECK(stays_on_io_thread(put));
}

TEST_CASE("a task avoids the worker loop that is busy") {
  test::rpc_fixture f;
  const busy_worker first(f.pool);
  const busy_worker second(f.pool);
  CHECK(first.thread() != second.thread());
}

TEST_CASE("a queued gRPC call is skipped if its client has given up") {
  test::rpc_fixture f;
  test::http2_client client(f.port());
  bool gives_up = false;
  SUBCASE("the client waits") {}
  SUBCASE("the client gives up") {
    gives_up = true;
  }
  auto first = std::make_unique<busy_worker>(f.pool);
  auto second = std::make_unique<busy_worker>(f.pool);
  const auto id = start_call(client, test::hang, common::large_input_bytes + 1);
  step_until(client, [&] {
    return nghttp2_session_get_stream_local_close(client.raw(), id) == 1;
  });
  wait_until_handled(client);
  if (gives_up) {
    client.reset(id);
    wait_until_handled(client);
  }
  first.reset();
  second.reset();
  if (!gives_up) {
    REQUIRE(f.wait_hanging(1));
    return;
  }
  // The pool runs all queued tasks before it stops.
  f.server->stop(0ms);
  f.pool.stop(worker_test_timeout);
  CHECK(f.hanging.empty());
}
