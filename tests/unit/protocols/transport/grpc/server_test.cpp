// The server, spoken to by gRPC's own client.
#include <doctest/doctest.h>

#include <chrono>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "protocols/base/limits/send_budget.hpp"
#include "tests/harness/support/grpc_client.hpp"
#include "tests/harness/support/poll.hpp"
#include "tests/unit/protocols/transport/grpc/fixture.hpp"

using namespace muster;
using namespace muster::test;
using namespace std::chrono_literals;

TEST_CASE("a unary call is answered, all calls of a connection share a peer") {
  rpc_fixture f;
  grpc_client client(f.port());
  const auto first = client.call(echo, "hello");
  REQUIRE(first.status.ok());
  CHECK(first.bytes.starts_with("ipv4:127.0.0.1:"));
  CHECK(first.bytes.ends_with("|hello"));
  CHECK(client.call(echo, "hello").bytes == first.bytes);
  grpc_client other(f.port());
  CHECK(other.call(echo, "hello").bytes != first.bytes);
}

TEST_CASE("unknown methods and too long messages are refused, not fatal") {
  rpc::server_settings settings;
  settings.message_bytes_max = 1'000'000;
  rpc_fixture f(settings);
  grpc_client client(f.port());
  const auto first = client.call(echo, "x").bytes;
  CHECK(client.call("/Test/other", "x").status.error_code()
        == grpc::StatusCode::UNIMPLEMENTED);
  const std::string most(1'000'000, 'x');
  CHECK(client.call(echo, most).bytes.size() == first.size() - 1 + most.size());
  const auto refused = client.call(echo, most + 'x').status;
  CHECK(refused.error_code() == grpc::StatusCode::RESOURCE_EXHAUSTED);
  CHECK(refused.error_message()
        == "gRPC message exceeds maximum size 1000000: 1000001");
  CHECK(client.call(echo, "x").bytes == first);
  CHECK(f.server->connections() == 1);
}

TEST_CASE("compressed requests are understood") {
  rpc_fixture f;
  grpc::ChannelArguments arguments;
  arguments.SetCompressionAlgorithm(GRPC_COMPRESS_GZIP);
  grpc_client client(f.port(), arguments);
  const std::string text(100'000, 'x');
  const auto answer = client.call(echo, text);
  REQUIRE(answer.status.ok());
  CHECK(answer.bytes.ends_with("|" + text));
  CHECK(client.call(header, "grpc-encoding").bytes == "gzip");
  grpc::ChannelArguments unknown;
  unknown.SetCompressionAlgorithm(GRPC_COMPRESS_DEFLATE);
  grpc_client other(f.port(), unknown);
  CHECK(other.call(echo, text).status.error_code()
        == grpc::StatusCode::UNIMPLEMENTED);
}

TEST_CASE("the bounds of calls and of bytes are kept") {
  rpc::server_settings settings;
  SUBCASE("calls") {
    settings.calls_max = 0;
  }
  SUBCASE("bytes") {
    settings.memory_bytes_max = 100;
  }
  rpc_fixture f(settings);
  grpc_client client(f.port());
  CHECK(client.call(echo, std::string(101, 'x')).status.error_code()
        == grpc::StatusCode::RESOURCE_EXHAUSTED);
}

TEST_CASE(
    "a call that takes too long ends at its deadline, an answer is late") {
  rpc_fixture f;
  grpc_client client(f.port());
  const auto status = client.call(hang, "x", 50ms).status;
  CHECK(status.error_code() == grpc::StatusCode::DEADLINE_EXCEEDED);
  CHECK(f.wait_hanging(1));
  f.let_go();
  CHECK(client.call(echo, "x").status.ok());
}

TEST_CASE("calls are answered from other threads") {
  rpc_fixture f;
  grpc_client client(f.port());
  std::vector<std::jthread> callers;
  std::atomic<int> good{0};
  for (int i = 0; i < 8; ++i)
    callers.emplace_back(
        [&] { good += client.call(hang, "x").bytes == "late"; });
  CHECK(f.wait_hanging(8));
  f.let_go();
  callers.clear();
  CHECK(good == 8);
}

TEST_CASE("bursts of calls that run into their deadlines are no attack") {
  rpc_fixture f;
  grpc_client client(f.port());
  const auto stream = client.open(talk);
  for (int round = 0; round < 2; ++round) {
    client.call_many(hang, 800, 100ms);
    f.wait_hanging(1);
    f.let_go();
  }
  stream->send("x");
  CHECK(stream->receive() == "re: x");
  CHECK(f.server->connections() == 1);
}

TEST_CASE("a stream echoes, and a half-close ends it in order") {
  rpc_fixture f;
  grpc_client client(f.port());
  const auto stream = client.open(talk);
  for (const auto* text : {"one", "two", "three"})
    stream->send(text);
  CHECK(stream->receive() == "re: one");
  CHECK(stream->receive() == "re: two");
  CHECK(stream->receive() == "re: three");
  stream->half_close();
  const auto status = stream->wait_end();
  REQUIRE(status);
  CHECK(status->ok());
  CHECK(f.wait_stream()->wait_end());
}

TEST_CASE("a cancelled stream and a closed connection end at the server, too") {
  rpc_fixture f;
  SUBCASE("cancelled") {
    grpc_client client(f.port());
    const auto stream = client.open(talk);
    const auto seen = f.wait_stream();
    stream->cancel();
    CHECK(seen->wait_end());
    CHECK_FALSE(seen->out->write({.text = "late"}));
  }
  SUBCASE("connection gone") {
    std::shared_ptr<recorder> seen;
    {
      grpc_client client(f.port());
      const auto stream = client.open(talk);
      seen = f.wait_stream();
    }
    CHECK(seen->wait_end());
  }
}

TEST_CASE("the server's close reaches the client with its status") {
  rpc_fixture f;
  grpc_client client(f.port());
  const auto stream = client.open(talk);
  f.wait_stream()->out->close({errc::unavailable, "en\xC3\xB6ugh 100%"});
  const auto status = stream->wait_end();
  REQUIRE(status);
  CHECK(status->error_code() == grpc::StatusCode::UNAVAILABLE);
  CHECK(status->error_message() == "en\xC3\xB6ugh 100%");
  CHECK(f.wait_stream()->wait_end());
}

TEST_CASE("a client that pings more often than permitted is sent away") {
  grpc::ChannelArguments eager;
  eager.SetInt(GRPC_ARG_KEEPALIVE_TIME_MS, 20);
  eager.SetInt(GRPC_ARG_HTTP2_MAX_PINGS_WITHOUT_DATA, 0);
  {
    rpc_fixture lenient;
    grpc_client client(lenient.port(), eager);
    const auto stream = client.open(talk);
    stream->send("x");
    CHECK(stream->receive() == "re: x");
    CHECK_FALSE(stream->wait_end(500ms));
  }
  rpc::server_settings settings;
  settings.pings.client_min = 1min;
  rpc_fixture strict(settings);
  grpc_client client(strict.port(), eager);
  const auto stream = client.open(talk);
  stream->send("x");
  const auto ended = stream->wait_end(patience);
  REQUIRE(ended);
  CHECK(ended->error_code() == grpc::StatusCode::UNAVAILABLE);
  CHECK(strict.wait_stream()->wait_end());
}

TEST_CASE("the queue to a client that does not read is bounded") {
  rpc::server_settings settings;
  settings.streams.queued_messages_max = 8;
  rpc_fixture f(settings);
  grpc_client client(f.port());
  const auto stream = client.open(talk, false);
  const auto out = f.wait_stream()->out;
  const auto big = std::make_shared<const std::string>(1U << 20U, 'x');
  auto queued = 0;
  while (queued < 1000 && out->write({.shared = big}))
    ++queued;
  CHECK(queued >= 8);
  CHECK(queued < 100);
  // Others do not notice.
  CHECK(client.call(echo, "x").status.ok());
}

TEST_CASE("an empty queue takes a message above its limit") {
  rpc::server_settings settings;
  settings.streams.queued_bytes_max = 100;
  rpc_fixture f(settings);
  grpc_client client(f.port());
  const auto stream = client.open(talk);
  const std::string large(1000, 'x');
  REQUIRE(f.wait_stream()->out->write({.text = large}));
  CHECK(stream->receive() == large);
}

TEST_CASE("a stream's queue is charged to the budget of unsent responses") {
  static constexpr std::size_t half = std::size_t{16} << 20U;
  const auto budget = std::make_shared<common::send_budget>(2 * half);
  rpc::server_settings settings;
  settings.streams.queued_bytes_max = 4 * half;
  settings.send_budget = budget;
  rpc_fixture f(settings);
  grpc_client client(f.port());
  const auto stream = client.open(talk, false);
  const auto seen = f.wait_stream();
  // The connection itself holds only a message or two.
  int written = 0;
  for (; written < 200 && budget->in_use() < half; ++written)
    seen->out->write({.text = std::string(half / 16, 'x')});
  REQUIRE(written < 200);
  // While its window still grows, the client may count as the latest reader.
  CHECK(poll_until(
      [&] {
        common::send_budget::claim first(budget.get(), [] {});
        common::send_budget::claim second(budget.get(), [] {});
        for (auto* other : {&first, &second})
          other->update(half, [](common::unsent_memory& m) { m.add(half); });
        const std::lock_guard lock(seen->mutex);
        return seen->ended;
      },
      patience));
}

TEST_CASE("a client that does not read is cut off after its time") {
  rpc::server_settings settings;
  settings.streams.stalled_after = 50ms;
  rpc_fixture f(settings);
  grpc_client client(f.port());
  const auto stream = client.open(talk, false);
  const auto seen = f.wait_stream();
  const auto big = std::make_shared<const std::string>(1U << 20U, 'x');
  const auto deadline = std::chrono::steady_clock::now() + patience;
  auto ended = false;
  while (!ended && std::chrono::steady_clock::now() < deadline) {
    seen->out->write({.shared = big});
    const std::lock_guard lock(seen->mutex);
    ended = seen->ended;
  }
  CHECK(ended);
}

TEST_CASE("closing does not wait long for a client that does not read") {
  rpc_fixture f;
  grpc_client client(f.port());
  const auto stream = client.open(talk, false);
  const auto seen = f.wait_stream();
  seen->out->write(
      {.shared = std::make_shared<const std::string>(7U << 20U, 'x')});
  seen->out->close({errc::unavailable, "enough"});
  CHECK(seen->wait_end());
}

TEST_CASE("closing from many threads at once ends the stream once") {
  rpc_fixture f;
  grpc_client client(f.port());
  for (int round = 0; round < 20; ++round) {
    {
      const std::lock_guard lock(f.mutex);
      f.last = nullptr;
    }
    const auto stream = client.open(talk);
    const auto seen = f.wait_stream();
    std::vector<std::jthread> threads;
    for (int i = 0; i < 4; ++i)
      threads.emplace_back([&, i] {
        for (int n = 0; n < 50; ++n)
          seen->out->write({.text = "x"});
        seen->out->close({errc::unavailable, std::to_string(i)});
      });
    threads.clear();
    CHECK(seen->wait_end());
    const auto status = stream->wait_end();
    REQUIRE(status);
    CHECK_FALSE(status->ok());
  }
}

TEST_CASE("stopping cancels what runs longer than the grace") {
  rpc_fixture f;
  grpc_client client(f.port());
  const auto stream = client.open(talk);
  const auto seen = f.wait_stream();
  f.server->stop(10ms);
  CHECK(seen->wait_end());
  CHECK(stream->wait_end());
  CHECK(f.server->connections() == 0);
}

TEST_CASE("open calls are answered while the server stops") {
  rpc_fixture f;
  grpc_client client(f.port());
  std::string answer;
  std::jthread caller([&] { answer = client.call(hang, "x").bytes; });
  REQUIRE(f.wait_hanging(1));
  std::jthread stopping([&] { f.server->stop(patience); });
  f.let_go();
  caller.join();
  stopping.join();
  CHECK(answer == "late");
}
