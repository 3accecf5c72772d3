#pragma once

#include <functional>

#include "protocols/base/http/http_types.hpp"
#include "protocols/base/limits/send_budget.hpp"
#include "protocols/transport/net/byte_stream.hpp"

namespace muster::http {

/// The server's side of a WebSocket, on a connection whose request was read.
struct websocket_call {
  net::byte_stream& over;
  const request& asked;
  const std::function<asio::awaitable<void>(websocket&)>& with;
  /// Called once when the client has closed.
  std::function<void()> on_gone;
  /// Becomes true when the server is stopping.
  const bool& ending;
  /// The connection's send budget claim, which covers a message being sent.
  common::send_budget::claim& unsent;
};

/// Completes the handshake, runs the handler and closes the connection. Returns
/// when the connection has ended, and propagates the handler's exceptions.
asio::awaitable<void> serve_websocket(websocket_call call);

} // namespace muster::http
