// What an HTTP/2 client sends after its preface, to a real session on a socket
// pair. Handlers must see only valid requests, and each of them must be closed.
#include <array>
#include <csignal>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include <sys/socket.h>
#include <unistd.h>

#include "actors/core/base/text.hpp"
#include "protocols/transport/http2/session.hpp"
#include "tests/fuzz/pieces.hpp"

using namespace muster;
using fuzz::require;

namespace {

constexpr std::size_t head_size_max = 1'024;

/// Returns the request's body, and checks the order of the session's calls.
class echo final : public http2::exchange {
public:
  echo(http2::stream& to, std::size_t& open_count)
      : to_(to), open_count_(open_count) {
    ++open_count_;
    require(to.head().weight() <= head_size_max);
    require(!to.head().find(":method").empty());
    to.head().each([](const http2::field& one) {
      for (const char forbidden : {'\r', '\n', '\0'})
        require(!one.name.contains(forbidden)
                && !one.value.contains(forbidden));
      return true;
    });
  }

  void on_data(std::string_view bytes) override {
    require(!has_ended_ && !is_closed_);
    body_size_ += bytes.size();
    to_.body().add(bytes);
    to_.release(bytes.size());
  }

  void on_end() override {
    require(!has_ended_ && !is_closed_);
    has_ended_ = true;
    // The HTTP server relies on this.
    const auto stated = to_.head().find("content-length");
    require(stated.empty() || to_.head().find(":method") == "CONNECT"
            || parse_number<std::size_t>(stated) == body_size_);
    constexpr std::array<http2::field, 1> head{{{":status", "200"}}};
    constexpr std::array<http2::field, 1> trailers{{{"grpc-status", "0"}}};
    to_.respond(head);
    to_.finish(trailers);
  }

  void on_close(http2::reset_code /*why*/) override {
    require(!is_closed_);
    is_closed_ = true;
    --open_count_;
  }

private:
  http2::stream& to_;
  std::size_t& open_count_;
  std::size_t body_size_ = 0;
  bool has_ended_ = false;
  bool is_closed_ = false;
};

void run_ready_handlers(net::asio::io_context& io) {
  io.restart();
  io.poll();
}

void serve(const fuzz::pieces& stream) {
  static net::asio::io_context io(1);
  static std::size_t open_count = 0;
  static const auto worker = [] {
    http2::session_settings limits;
    limits.streams_max = 4;
    limits.head_bytes_max = head_size_max;
    limits.resets = limits.control_frames = {.burst = 8, .per_second = 0};
    return std::make_shared<http2::worker>(limits, [](http2::stream& to) {
      return std::make_shared<echo>(to, open_count);
    });
  }();
  std::array<int, 2> ends{};
  require(socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, ends.data())
          == 0);
  const auto slots = std::make_shared<net::admission>(1, 1);
  std::make_shared<http2::session>(
      worker,
      net::byte_stream(
          net::tcp_socket(io.get_executor(), net::tcp::v4(), ends[0])),
      "client", slots->take("127.0.0.1").value())
      ->start();
  for (const auto bytes : stream) {
    if (send(ends[1], bytes.data(), bytes.size(), MSG_NOSIGNAL) < 0)
      break;
    run_ready_handlers(io);
  }
  worker->abort();
  run_ready_handlers(io);
  close(ends[1]);
  require(open_count == 0);
  require(slots->in_use() == 0);
}

/// What libnghttp2 gets, and the number of resets that were removed.
std::pair<std::string, std::size_t> filtered(const fuzz::pieces& stream) {
  http2::idle_reset_filter filter;
  std::pair<std::string, std::size_t> out;
  for (const auto bytes : stream)
    out.second += filter.take(
        bytes, [&out](std::string_view passed) { out.first += passed; });
  return out;
}

} // namespace

extern "C" int LLVMFuzzerInitialize(int* /*count*/, char*** /*arguments*/) {
  std::signal(SIGPIPE, SIG_IGN);
  return 0;
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  const auto stream = std::string(NGHTTP2_CLIENT_MAGIC)
                          .append(reinterpret_cast<const char*>(data), size);
  const auto split = fuzz::split_randomly(stream);
  require(filtered({stream}) == filtered(split));
  serve({stream});
  serve(split);
  return 0;
}
