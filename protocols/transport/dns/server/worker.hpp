#pragma once

#include <cstddef>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include <boost/asio/awaitable.hpp>

#include "actors/api/node.hpp"
#include "actors/support/trace/span.hpp"
#include "protocols/base/limits/rate_limiter.hpp"
#include "protocols/transport/dns/responder.hpp"
#include "protocols/transport/dns/server/counts.hpp"
#include "protocols/transport/dns/server/datagrams.hpp"
#include "protocols/transport/dns/server/upstream.hpp"
#include "protocols/transport/net/admission.hpp"

namespace muster::dns {

/// What the threads of a server share.
struct server_core {
  server_core(const api::node& n, upstream::settings ask, common::rate rate,
              milliseconds idle_max, std::shared_ptr<counts> count)
      : node(n), others(std::move(ask)), per_address(rate), idle(idle_max),
        counted(std::move(count)) {}

  const api::node& node;
  upstream others;
  common::rate_limiter limiter;
  common::rate per_address; ///< a count of 0 means unlimited
  milliseconds idle;
  std::shared_ptr<counts> counted;
};

/// One thread's part of the server. Everything except the constructor must run
/// on that thread.
class worker : public std::enable_shared_from_this<worker> {
public:
  /// `seed`: see responder.
  worker(std::shared_ptr<server_core> core, std::size_t thread, zone_list zones,
         std::uint64_t seed, datagram_socket socket)
      : core_(std::move(core)), thread_(thread),
        responder_(std::move(zones), core_->others.has_servers(), seed),
        socket_(std::move(socket)) {}

  /// Answers datagrams until `close`.
  boost::asio::awaitable<void> serve_datagrams();
  /// Answers the messages of one connection in order.
  boost::asio::awaitable<void> serve(net::tcp_socket socket,
                                     net::admission::place place);
  void close();

private:
  /// A connection that is closed when it is idle.
  struct session {
    explicit session(net::tcp_socket s)
        : socket(std::move(s)), timer(socket.get_executor()) {}
    net::tcp_socket socket;
    net::timer timer;
  };
  class entered;
  static void close_after(const std::shared_ptr<session>& what,
                          milliseconds time);

  /// Returns false if no datagram is waiting.
  bool answer_one();
  boost::asio::awaitable<void> answer_when_current(std::string message,
                                                   envelope from);
  void answer_datagram(std::string_view message, const envelope& from);
  response respond(std::string_view message, transport by,
                   const ip_address& sender);
  boost::asio::awaitable<void> complete(std::string message, envelope from,
                                        std::unique_ptr<upstream_query> open,
                                        trace::span traced);
  /// Completes a query with the help of the upstream servers.
  boost::asio::awaitable<std::string>
  resolve_upstream(std::string message, std::unique_ptr<upstream_query> open);
  boost::asio::awaitable<std::string> answer_stream(std::string message,
                                                    ip_address sender);
  void send(std::string_view subject, const envelope& to);

  const std::shared_ptr<server_core> core_;
  const std::size_t thread_;
  responder responder_;
  datagram_socket socket_;
  std::string received_ = std::string(message_bytes_max, '\0');
  std::set<session*> sessions_;
  std::size_t waiting_count_ = 0; ///< of datagrams
  bool closed_ = false;
};

} // namespace muster::dns
