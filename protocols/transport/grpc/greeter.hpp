#pragma once

#include <memory>
#include <string>
#include <unordered_set>

#include <boost/asio/awaitable.hpp>

#include "protocols/transport/grpc/core.hpp"
#include "protocols/transport/http2/session.hpp"
#include "protocols/transport/http2/worker.hpp"
#include "protocols/transport/net/admission.hpp"
#include "protocols/transport/net/byte_stream.hpp"

namespace muster::rpc {

/// Formats the address as gRPC does; products derive IDs from it.
std::string peer_text(const net::tcp_socket& socket);

/// Sets up one thread's new gRPC connections: detects whether the client uses
/// TLS, and creates its HTTP/2 session. Only that thread uses it.
class greeter : public std::enable_shared_from_this<greeter> {
public:
  greeter(std::shared_ptr<server_core> core, net::executor thread,
          std::size_t threads);

  /// Takes a new connection. Returns a coroutine for the steps that must wait,
  /// or an empty function if there are none.
  std::function<boost::asio::awaitable<void>()>
  welcome(net::tcp_socket socket, net::admission::place place);

  void drain();
  void abort();

private:
  struct pending_connection;

  boost::asio::awaitable<void>
  greet(std::shared_ptr<pending_connection> target);
  void begin(net::byte_stream to, net::admission::place place);

  const std::shared_ptr<server_core> core_;
  const std::shared_ptr<http2::worker> sessions_;
  std::unordered_set<pending_connection*>
      handshaking_; ///< connections without a session yet
};

} // namespace muster::rpc
