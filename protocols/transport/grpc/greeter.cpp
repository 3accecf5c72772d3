#include "protocols/transport/grpc/greeter.hpp"

#include <chrono>
#include <functional>
#include <string_view>
#include <utility>

#include "protocols/transport/grpc/dispatcher.hpp"
#include "protocols/transport/net/greeting.hpp"

namespace muster::rpc {

namespace asio = boost::asio;
using net::tcp_socket;

namespace {

/// The response for clients of another protocol, mainly browsers.
constexpr std::string_view http1_answer =
    "HTTP/1.1 505 HTTP Version Not Supported\r\n"
    "Content-Type: text/plain\r\nContent-Length: 31\r\n"
    "Connection: close\r\n\r\n"
    "This port serves gRPC clients.\n";

http2::session_settings settings_of(const server_settings& s) {
  http2::session_settings out;
  out.streams_max = s.connection_calls_max;
  out.ping_every = s.pings.every;
  out.ping_timeout = s.pings.timeout;
  out.client_ping_min = s.pings.client_min;
  out.write_timeout = s.streams.stalled_after;
  out.overload = s.overload;
  out.on_dropped = s.on_dropped;
  out.send_budget = s.send_budget;
  return out;
}

} // namespace

std::string peer_text(const tcp_socket& socket) {
  boost::system::error_code ec;
  const auto from = socket.remote_endpoint(ec);
  auto address = from.address();
  if (address.is_v6() && address.to_v6().is_v4_mapped())
    address = asio::ip::make_address_v4(asio::ip::v4_mapped, address.to_v6());
  const auto port = std::to_string(from.port());
  if (address.is_v4())
    return "ipv4:" + address.to_string() + ":" + port;
  auto text = address.to_string();
  if (const auto zone = text.find('%'); zone != text.npos)
    text.insert(zone + 1, "25");
  return "ipv6:%5B" + text + "%5D:" + port;
}

/// A client that has not sent its first bytes yet.
struct greeter::pending_connection {
  pending_connection(std::shared_ptr<greeter> g, net::byte_stream s,
                     net::admission::place p)
      : place(std::move(p)), to(std::move(s)),
        start_timer(to.socket().get_executor()), home(std::move(g)) {
    home->handshaking_.insert(this);
  }
  ~pending_connection() { home->handshaking_.erase(this); }
  pending_connection(const pending_connection&) = delete;

  void close() {
    boost::system::error_code ignored;
    to.socket().close(ignored);
  }

  net::admission::place place;
  net::byte_stream to;
  net::timer start_timer;
  const std::shared_ptr<greeter> home;
};

greeter::greeter(std::shared_ptr<server_core> core, net::executor thread,
                 std::size_t threads)
    : core_(std::move(core)),
      sessions_(std::make_shared<http2::worker>(
          settings_of(core_->settings),
          [core = core_, home = std::make_shared<outbox>(thread),
           scheduler = std::make_shared<call_scheduler>(
               thread, core_->settings.overload,
               core_->settings.calls_max / threads)](http2::stream& to) {
            return begin_call(core, home, scheduler, to);
          })) {}

std::function<asio::awaitable<void>()>
greeter::welcome(tcp_socket socket, net::admission::place place) {
  net::byte_stream to(std::move(socket));
  if (!core_->settings.tls) {
    begin(std::move(to), std::move(place));
    return {};
  }
  auto one = std::make_shared<pending_connection>(
      shared_from_this(), std::move(to), std::move(place));
  return [one = std::move(one)] { return one->home->greet(one); };
}

void greeter::begin(net::byte_stream to, net::admission::place place) {
  auto name = peer_text(to.socket());
  std::make_shared<http2::session>(sessions_, std::move(to), std::move(name),
                                   std::move(place))
      ->start(http1_answer);
}

asio::awaitable<void>
greeter::greet(std::shared_ptr<pending_connection> target) {
  target->start_timer.expires_after(sessions_->settings.start_timeout);
  target->start_timer.async_wait([target](const auto& ec) {
    if (!ec)
      target->close();
  });
  const net::tls_policy port_tls{core_->settings.tls,
                                 core_->settings.plain_too};
  const auto& address = target->place.address();
  const net::handshake_turn count_if_late = [&](const auto& delay) {
    const auto& settings = core_->settings;
    if (settings.on_late && settings.overload.is_excess(delay))
      settings.on_late(address);
  };
  const auto how =
      co_await net::greet(target->to, address, port_tls, count_if_late);
  target->start_timer.cancel();
  if (how == net::greeted::open && target->to.socket().is_open())
    begin(std::move(target->to), std::move(target->place));
  else
    target->close();
}

void greeter::drain() {
  for (auto* each : handshaking_)
    each->close();
  sessions_->drain();
}

void greeter::abort() {
  for (auto* each : handshaking_)
    each->close();
  sessions_->abort();
}

} // namespace muster::rpc
