#include "protocols/transport/http/websocket.hpp"

#include <chrono>
#include <cstddef>
#include <exception>
#include <string_view>
#include <utility>

#include <boost/asio/bind_executor.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/compose.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http/empty_body.hpp>
#include <boost/beast/http/message.hpp>
#include <boost/beast/websocket/stream.hpp>

namespace muster::http {

namespace beast = boost::beast;
using boost::system::error_code;

namespace {

constexpr std::size_t message_bytes_max = 1 << 20;
/// A silent client is pinged after half of this time, and then disconnected.
constexpr std::chrono::seconds silence_max{60};
constexpr std::chrono::seconds handshake_max{10};

/// Adapts a plain or TLS connection to Beast's stream interface.
class socket_layer {
public:
  using executor_type = net::executor;

  explicit socket_layer(websocket_call& call)
      : over_(call.over), unsent_(call.unsent) {}
  executor_type get_executor() { return over_.socket().get_executor(); }
  net::byte_stream& stream() { return over_; }

  template <class Buffers, class Token>
  auto async_read_some(const Buffers& into, Token&& token) {
    return asio::async_compose<Token, void(error_code, std::size_t)>(
        transfer<Buffers, true>{over_, unsent_, into}, token, over_.socket());
  }
  template <class Buffers, class Token>
  auto async_write_some(const Buffers& from, Token&& token) {
    return asio::async_compose<Token, void(error_code, std::size_t)>(
        transfer<Buffers, false>{over_, unsent_, from}, token, over_.socket());
  }

private:
  /// Waits first, so that no operation completes in the call that starts it.
  template <class Buffers, bool Reads>
  struct transfer {
    net::byte_stream& over;
    common::send_budget::claim& unsent;
    Buffers buffers;
    bool begun = false;

    template <class Self>
    void operator()(Self& self, error_code ec = {}) {
      if (ec)
        return self.complete(ec, 0);
      if (!std::exchange(begun, true)) {
        if (Reads && over.has_pending())
          return asio::post(over.socket().get_executor(), std::move(self));
        return wait(self, Reads);
      }
      const auto done = move_bytes();
      if (done.step == net::io_step::wants_read
          || done.step == net::io_step::wants_write)
        return wait(self, done.step == net::io_step::wants_read);
      if (done.step == net::io_step::done)
        return self.complete({}, done.bytes);
      self.complete(asio::error::eof, 0);
    }

    template <class Self>
    void wait(Self& self, bool to_read) {
      over.socket().async_wait(to_read ? net::tcp_socket::wait_read
                                       : net::tcp_socket::wait_write,
                               std::move(self));
    }

    net::io_result move_bytes() {
      for (auto at = asio::buffer_sequence_begin(buffers);
           at != asio::buffer_sequence_end(buffers); ++at) {
        const auto part = *at;
        if (part.size() == 0)
          continue;
        if constexpr (Reads) {
          return over.read(static_cast<char*>(part.data()), part.size());
        } else {
          const iovec bytes{const_cast<void*>(part.data()), part.size()};
          const auto done = over.write({&bytes, 1});
          unsent.sent(done.bytes);
          return done;
        }
      }
      return {};
    }
  };

  net::byte_stream& over_;
  common::send_budget::claim& unsent_;
};

/// Beast calls this when both sides have closed.
void beast_close_socket(socket_layer& layer) {
  error_code ignored;
  layer.stream().socket().close(ignored);
}

template <class Handler>
void async_teardown(beast::role_type, socket_layer& layer, Handler&& handler) {
  layer.stream().end();
  asio::post(
      layer.get_executor(),
      beast::bind_front_handler(std::forward<Handler>(handler), error_code{}));
}

using stream_type = beast::websocket::stream<socket_layer>;

auto resume(error_code& ec) {
  return asio::redirect_error(asio::use_awaitable, ec);
}

class server_socket final : public websocket {
public:
  explicit server_socket(websocket_call& call)
      : call_(call), stream_(call), read_over_(stream_.get_executor()) {
    stream_.read_message_max(message_bytes_max);
    stream_.set_option(beast::websocket::stream_base::timeout{
        handshake_max, silence_max, true});
    read_over_.expires_at(net::timer::time_point::max());
  }

  asio::awaitable<bool> accept() {
    beast::http::request<beast::http::empty_body> asked{
        beast::http::verb::get, beast_text(call_.asked.target), 11};
    for (const auto& [name, value] : call_.asked.headers)
      asked.insert(beast_text(name), beast_text(value));
    error_code ec;
    co_await stream_.async_accept(asked, resume(ec));
    co_return !ec;
  }

  asio::awaitable<bool> write(std::string_view bytes, bool is_text) override {
    if (closed_)
      co_return false;
    error_code ec;
    stream_.text(is_text);
    call_.unsent.update(bytes.size(), [bytes](common::unsent_memory& memory) {
      memory.add(bytes.size());
    });
    co_await stream_.async_write(asio::buffer(bytes.data(), bytes.size()),
                                 resume(ec));
    call_.unsent.release();
    co_return !ec;
  }

  /// Reads until the client closes. Reading also responds to its pings.
  asio::awaitable<void> read_all() {
    beast::flat_buffer bytes;
    for (error_code ec; !ec; bytes.consume(bytes.size())) {
      co_await stream_.async_read(bytes, resume(ec));
      if (!ec && on_message)
        on_message(
            {static_cast<const char*>(bytes.data().data()), bytes.size()});
    }
    closed_ = true;
    read_over_.cancel();
    call_.on_gone();
  }

  asio::awaitable<void> close() {
    using beast::websocket::close_code;
    error_code ec;
    if (!closed_)
      co_await stream_.async_close(call_.ending ? close_code::going_away
                                                : close_code::normal,
                                   resume(ec));
    // The pending read still uses this object.
    call_.over.socket().cancel(ec);
    while (!closed_)
      co_await read_over_.async_wait(resume(ec));
  }

private:
  static beast::string_view beast_text(std::string_view text) {
    return {text.data(), text.size()};
  }
  websocket_call& call_;
  stream_type stream_;
  net::timer read_over_; ///< cancelled when `closed_` is set
  bool closed_ = false;
};

} // namespace

asio::awaitable<void> serve_websocket(websocket_call call) {
  server_socket socket(call);
  if (!co_await socket.accept())
    co_return;
  asio::co_spawn(call.over.socket().get_executor(), socket.read_all(),
                 asio::detached);
  std::exception_ptr thrown;
  try {
    co_await call.with(socket);
  } catch (...) {
    thrown = std::current_exception();
  }
  co_await socket.close();
  if (thrown)
    std::rethrow_exception(thrown);
}

} // namespace muster::http
