#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <doctest/doctest.h>

#include "protocols/base/async/io_pool.hpp"
#include "protocols/transport/grpc/server.hpp"
#include "tests/unit/protocols/frontend/http/fake_node.hpp"

/// A server of a few methods on a free port.
namespace muster::test {

inline constexpr auto echo = "/Test/echo";     ///< "peer|request"
inline constexpr auto header = "/Test/header"; ///< the one the request names
inline constexpr auto talk = "/Test/talk";     ///< a stream; "re: message"
inline constexpr auto hang = "/Test/hang"; ///< answered by `fixture::let_go`
/// Fails with what it is sent, if that is anything; has metadata.
inline constexpr auto labelled = "/Test/labelled";
inline constexpr std::chrono::seconds patience(10);

/// The server's side of a stream, as the test sees it.
struct recorder : rpc::stream_events {
  explicit recorder(std::shared_ptr<rpc::stream> s) : out(std::move(s)) {}
  void on_message(std::string_view message) override {
    out->write({.text = "re: " + std::string(message)});
  }
  bool on_half_close() override { return stays; }
  void on_unread_input() override { had_unread_input = true; }
  void on_end() override {
    const std::lock_guard lock(mutex);
    ended = true;
    changed.notify_all();
  }
  bool wait_end() {
    std::unique_lock lock(mutex);
    return changed.wait_for(lock, patience, [this] { return ended; });
  }

  std::shared_ptr<rpc::stream> out;
  std::mutex mutex;
  std::condition_variable changed;
  std::atomic<bool> had_unread_input{false};
  bool ended = false;
  bool stays = false; ///< after the client's last message
};

struct rpc_fixture {
  explicit rpc_fixture(rpc::server_settings settings = {}) {
    pool.start();
    settings.address = "127.0.0.1";
    rpc::method_table methods;
    methods[echo] = rpc::unary_handler([](rpc::unary_call& call) {
      call.finish(
          {.text = std::string(call.peer()) + "|",
           .shared = std::make_shared<const std::string>(call.request()),
           .after = ""});
    });
    methods[header] = rpc::unary_handler([](rpc::unary_call& call) {
      call.finish({.text = std::string(call.header(call.request()))});
    });
    methods[hang] = rpc::unary_handler([this](rpc::unary_call& call) {
      const std::lock_guard lock(mutex);
      hanging.push_back(&call);
      changed.notify_all();
    });
    methods[labelled] = rpc::unary_handler([](rpc::unary_call& call) {
      call.add_header("x-head", "a");
      call.add_trailer("x-end", "b");
      if (call.request().empty())
        call.finish({});
      else
        call.fail({errc::aborted, std::string(call.request())});
    });
    methods[talk] =
        rpc::stream_handler([this](std::shared_ptr<rpc::stream> stream) {
          if (const auto mine = stream->header("x"); !mine.empty()) {
            stream->add_header("x-head", mine);
            stream->add_trailer("x-end", mine);
          }
          auto made = std::make_shared<recorder>(stream);
          made->stays = stream->header("x") == "stay";
          const std::lock_guard lock(mutex);
          last = made;
          changed.notify_all();
          return made;
        });
    auto started =
        rpc::server::start(std::move(settings), std::move(methods), pool);
    REQUIRE(started);
    server = std::move(*started);
  }
  ~rpc_fixture() {
    let_go();
    server->stop(std::chrono::milliseconds(0));
    pool.stop();
  }

  std::uint16_t port() const { return server->port(); }
  std::shared_ptr<recorder> wait_stream() {
    std::unique_lock lock(mutex);
    REQUIRE(
        changed.wait_for(lock, patience, [this] { return last != nullptr; }));
    return last;
  }
  bool wait_hanging(std::size_t count) {
    std::unique_lock lock(mutex);
    return changed.wait_for(lock, patience,
                            [&] { return hanging.size() >= count; });
  }
  /// Answers what hangs, from the calling thread.
  void let_go() {
    const std::lock_guard lock(mutex);
    for (auto* call : std::exchange(hanging, {}))
      call->finish({.text = "late"});
  }

  fake_node node;
  common::io_pool pool{{.threads = 2}, node.system(), node.time()};
  std::mutex mutex;
  std::condition_variable changed;
  std::shared_ptr<recorder> last;
  std::vector<rpc::unary_call*> hanging;
  std::unique_ptr<rpc::server> server;
};

} // namespace muster::test
