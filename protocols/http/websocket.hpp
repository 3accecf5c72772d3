#pragma once

#include <functional>

#include "protocols/common/limits/send_budget.hpp"
#include "protocols/common/requests/http_types.hpp"
#include "protocols/net/byte_stream.hpp"

namespace muster::http {

/// The server's side of a WebSocket, on a connection whose request was read.
struct websocket_call {
  net::byte_stream& over;
  const request& asked;
  const std::function<asio::awaitable<void>(websocket&)>& with;
  /// Called once when the client has closed.
  std::function<void()> on_gone;
  /// True: the server stops.
  const bool& ending;
  /// The connection's; holds a message while it is being sent.
  common::send_budget::claim& unsent;
};

/// Answers the request, lets the handler talk, then closes. Returns when the
/// connection is over. What the handler throws goes on to the caller.
asio::awaitable<void> serve_websocket(websocket_call call);

} // namespace muster::http
