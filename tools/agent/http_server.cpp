#include "tools/agent/http_server.hpp"

#include <algorithm>
#include <list>
#include <optional>
#include <utility>

#include <poll.h>
#include <unistd.h>

#include <boost/asio/basic_socket_acceptor.hpp>
#include <boost/asio/generic/stream_protocol.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ssl/stream.hpp>
#include <boost/asio/write.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/read.hpp>
#include <boost/beast/http/string_body.hpp>

#include "actors/core/cluster/members.hpp"
#include "protocols/frontend/routing/route.hpp"
#include "protocols/transport/net/unix_socket.hpp"

namespace muster::agent {

namespace {

namespace beast = boost::beast;
namespace v1 = consul::v1;
using boost::system::error_code;
using protocol = asio::generic::stream_protocol;
using acceptor = asio::basic_socket_acceptor<protocol>;
using request_parser = beast::http::request_parser<beast::http::string_body>;

constexpr std::size_t connections_max = 10'000;
constexpr std::uint32_t head_bytes_max = 64U << 10U;
/// A snapshot or an import. The nodes have the limits of the single routes.
constexpr std::size_t large_body_bytes_max = std::size_t{64} << 20U;
constexpr std::size_t body_bytes_max = std::size_t{2} << 20U;
/// For the next request, and for a response to be taken.
constexpr milliseconds idle_timeout{600'000};
constexpr milliseconds accept_pause{100};

/// Shared with the handlers that watch it.
struct client {
  protocol::socket socket;
  asio::steady_timer timer;
  std::stop_source gone = {};

  void close() {
    error_code ignored;
    std::ignore = socket.close(ignored);
    timer.cancel();
  }
};
using client_ptr = std::shared_ptr<client>;

/// The expiry of a client's timer while its request is being handled.
constexpr auto while_handling = asio::steady_timer::time_point::max();

void close_when_idle(const client_ptr& peer) {
  peer->timer.expires_after(idle_timeout);
  peer->timer.async_wait([peer](error_code cancelled) {
    if (!cancelled)
      peer->close();
  });
}

/// Ends a blocking query whose client has left. Input alone does not show that,
/// because it can be the next request.
void watch_for_hangup(const client_ptr& peer) {
  static constexpr milliseconds poll_interval{1'000};
  peer->socket.async_wait(protocol::socket::wait_read, [peer](error_code over) {
    if (over)
      return;
    pollfd state{peer->socket.native_handle(), POLLRDHUP, 0};
    if (::poll(&state, 1, 0) > 0) {
      peer->gone.request_stop();
      return;
    }
    if (peer->timer.expiry() != while_handling)
      return; // The handler has finished meanwhile.
    peer->timer.expires_after(poll_interval);
    peer->timer.async_wait([peer](error_code cancelled) {
      if (cancelled)
        return;
      peer->timer.expires_at(while_handling);
      watch_for_hangup(peer);
    });
  });
}

http_request take_request(request_parser& parser) {
  auto message = parser.release();
  const std::string_view target(message.target());
  const auto mark = std::min(target.find('?'), target.size());
  http_request out;
  out.method = message.method_string();
  out.path = target.substr(0, mark);
  out.query = target.substr(std::min(mark + 1, target.size()));
  for (const auto& field : message)
    out.headers.emplace_back(field.name_string(), field.value());
  out.body = std::move(message.body());
  return out;
}

std::string serialize(const v1::reply& reply, bool has_body, bool keeps_alive) {
  const auto& body = reply.kept ? *reply.kept : reply.body;
  auto out = "HTTP/1.1 " + std::to_string(reply.status) + ' '
             + std::string(beast::http::obsolete_reason(
                 beast::http::int_to_status(reply.status)))
             + "\r\n";
  const auto add = [&out](std::string_view name, std::string_view value) {
    out.append(name).append(": ");
    // A value can contain a caller's text, such as a service ID.
    for (const char letter : value)
      out += letter == '\r' || letter == '\n' || letter == '\0' ? ' ' : letter;
    out += "\r\n";
  };
  if (!reply.type.empty())
    add("Content-Type", reply.type);
  for (const auto& [name, value] : reply.headers)
    add(name, value);
  add("Content-Length", std::to_string(body.size()));
  add("Connection", keeps_alive ? "keep-alive" : "close");
  return out.append("\r\n").append(has_body ? body : std::string_view());
}

/// Fails with the response for an invalid request. Its status is 0 if the
/// connection has ended.
template <class Stream>
awaitable<std::expected<void, v1::reply>>
read_request(Stream& stream, beast::flat_buffer& buffer,
             request_parser& parser) {
  parser.header_limit(head_bytes_max);
  parser.body_limit(large_body_bytes_max);
  auto problem = std::get<0>(co_await beast::http::async_read_header(
      stream, buffer, parser, with_errors));
  const auto& head = parser.get();
  const auto limit = head.target().starts_with("/v1/snapshot")
                             || head.target().starts_with("/v1/kv/import")
                         ? large_body_bytes_max
                         : body_bytes_max;
  parser.body_limit(limit);
  if (!problem && parser.content_length().value_or(0) > limit)
    problem = beast::http::error::body_limit;
  if (!problem && beast::iequals(head["Expect"], "100-continue")) {
    constexpr std::string_view go_on = "HTTP/1.1 100 Continue\r\n\r\n";
    co_await asio::async_write(stream, asio::buffer(go_on), with_errors);
  }
  if (!problem && !parser.is_done())
    problem = std::get<0>(
        co_await beast::http::async_read(stream, buffer, parser, with_errors));
  if (!problem)
    co_return std::expected<void, v1::reply>();
  if (problem == beast::http::error::body_limit)
    co_return std::unexpected(
        v1::text_reply("Request body too large; the limit is "
                           + std::to_string(limit) + " bytes",
                       413));
  co_return std::unexpected(
      v1::text_reply("Invalid HTTP request: " + problem.message(),
                     parser.got_some() ? 400 : 0));
}

template <class Stream>
awaitable<void> serve_requests(Stream& stream, client_ptr peer,
                               const http_handler& handler) {
  beast::flat_buffer buffer;
  for (bool keeps_alive = true; keeps_alive;) {
    request_parser parser;
    const auto received = co_await read_request(stream, buffer, parser);
    if (!received && received.error().status == 0)
      break;
    keeps_alive = received && parser.keep_alive();
    std::string response;
    if (received) {
      auto request = take_request(parser);
      request.client_gone = peer->gone.get_token();
      peer->timer.expires_at(while_handling);
      // A write goes on, because its client may only have stopped sending.
      if (request.method == "GET" && !request.query.empty())
        watch_for_hangup(peer);
      const auto reply = co_await handler(request);
      error_code ignored;
      std::ignore = peer->socket.cancel(ignored);
      response = serialize(reply, request.method != "HEAD", keeps_alive);
    } else {
      response = serialize(received.error(), true, false);
    }
    close_when_idle(peer);
    const auto [problem, size] =
        co_await asio::async_write(stream, asio::buffer(response), with_errors);
    keeps_alive = keeps_alive && !problem;
    buffer.shrink_to_fit();
  }
}

} // namespace

std::string_view secret_of(const http_request& request,
                           const common::params& query) {
  for (const auto secret :
       {query.get("token"), request.header("X-Consul-Token")})
    if (!secret.empty())
      return secret;
  return common::bearer_token(request.header("Authorization"));
}

class http_server::implementation {
public:
  implementation(asio::any_io_executor executor, http_handler handler)
      : executor_(std::move(executor)), handler_(std::move(handler)) {}

  result<acceptor> open(const listen_address& address, std::uint32_t mode) {
    acceptor out(executor_);
    if (!address.socket_path.empty()) {
      constexpr std::uint32_t usual_mode = 0755;
      auto& file = socket_files.emplace_back();
      MUSTER_TRY(
          file.listen(address.socket_path, mode != 0 ? mode : usual_mode));
      out.assign(protocol(AF_UNIX, 0), ::dup(file.descriptor()));
      return out;
    }
    try {
      const protocol::endpoint endpoint(asio::ip::tcp::endpoint(
          asio::ip::make_address(address.host), address.port));
      return acceptor(executor_, endpoint);
    } catch (const boost::system::system_error& problem) {
      return fail(errc::failed_precondition,
                  "cannot listen on "
                      + cluster::address_text(address.host, address.port) + ": "
                      + problem.code().message()
                      + (problem.code() == asio::error::address_in_use
                             ? ". If Consul's agent is running, stop it first"
                             : ""));
    }
  }

  void start(acceptor listener, std::shared_ptr<const net::tls_context> tls) {
    spawn_vital(executor_, accept(std::move(listener), std::move(tls)));
  }

  std::list<net::unix_socket> socket_files;

private:
  awaitable<void> accept(acceptor listener,
                         std::shared_ptr<const net::tls_context> tls) {
    for (;;) {
      auto [problem, socket] = co_await listener.async_accept(with_errors);
      if (problem) {
        co_await pause_for(accept_pause);
      } else if (std::cmp_less_equal(connections_.use_count(),
                                     connections_max)) {
        std::ignore = socket.set_option(asio::ip::tcp::no_delay(true), problem);
        spawn(executor_,
              serve(std::make_shared<client>(std::move(socket),
                                             asio::steady_timer(executor_)),
                    tls, connections_));
      }
    }
  }

  awaitable<void> serve(client_ptr peer,
                        std::shared_ptr<const net::tls_context> tls,
                        std::shared_ptr<const bool> /*counted*/) {
    close_when_idle(peer);
    if (!tls) {
      co_await serve_requests(peer->socket, peer, handler_);
    } else {
      const auto context = tls->current();
      asio::ssl::stream<protocol::socket&> stream(peer->socket,
                                                  ::SSL_new(context.get()));
      const auto [problem] = co_await stream.async_handshake(
          asio::ssl::stream_base::server, with_errors);
      if (!problem)
        co_await serve_requests(stream, peer, handler_);
    }
    peer->close();
  }

  asio::any_io_executor executor_;
  http_handler handler_;
  /// Each connection holds a copy.
  std::shared_ptr<const bool> connections_ = std::make_shared<bool>();
};

http_server::http_server(asio::any_io_executor executor, http_handler handler)
    : implementation_(std::make_unique<implementation>(std::move(executor),
                                                       std::move(handler))) {}

http_server::~http_server() = default;

result<void> http_server::listen(const listen_address& address,
                                 std::uint32_t socket_mode,
                                 std::shared_ptr<const net::tls_context> tls) {
  auto listener = implementation_->open(address, socket_mode);
  MUSTER_TRY(listener);
  implementation_->start(std::move(*listener), std::move(tls));
  return {};
}

void http_server::close_sockets() {
  implementation_->socket_files.clear();
}

} // namespace muster::agent
