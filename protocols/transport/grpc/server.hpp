#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <variant>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/result.hpp"
#include "actors/core/base/text.hpp"
#include "protocols/base/limits/overload.hpp"
#include "protocols/transport/grpc/call.hpp"

namespace muster::common {
class io_pool;
class send_budget;
} // namespace muster::common
namespace muster::net {
class tls_context;
} // namespace muster::net

/// A gRPC listener that knows no product: calls are dispatched by method path
/// to handlers that take and give bytes.
namespace muster::rpc {

/// Bounds of what the server has to send on one stream.
struct stream_limits {
  std::size_t queued_messages_max = 1024;
  std::size_t queued_bytes_max = 8U << 20U;
  /// A client that takes nothing for so long is given up.
  milliseconds stalled_after{30'000};
};

/// Pings, the server's own and its clients'.
struct keepalive {
  /// So long nothing came from a client.
  milliseconds every{2 * 60 * 60 * 1000};
  /// A connection that does not answer for so long is closed.
  milliseconds timeout{20'000};
  /// A client that pings more often without data is told so and its connection
  /// closed (ENHANCE_YOUR_CALM); 0 = as often as it likes.
  milliseconds client_min{0};
};

struct server_settings {
  /// "0.0.0.0" takes IPv6, too, where there is any, as gRPC does.
  std::string address = "0.0.0.0";
  std::uint16_t port = 0; ///< 0 = any free one, see `server::port()`
  /// If set, clients may come by TLS.
  std::shared_ptr<const net::tls_context> tls;
  /// With `tls`: whether others may still come without.
  bool plain_too = true;

  std::size_t connections_max = 100'000; ///< more are closed at once
  /// The same for one address, unless `may_exceed` allows it. 0 means no limit.
  std::size_t address_connections_max = 0;
  std::function<bool(const std::string& address)> may_exceed;
  /// Larger messages are refused (RESOURCE_EXHAUSTED), inflated ones too.
  std::size_t message_bytes_max = 4U << 20U;
  /// Of messages that are being received, all connections together.
  std::size_t memory_bytes_max = 1U << 30U;
  /// Calls open at a time on one connection.
  std::uint32_t connection_calls_max = 1'000;
  /// Unary calls being worked on; more are refused (RESOURCE_EXHAUSTED). About
  /// as many can be queued.
  std::size_t calls_max = 50'000;
  common::overload_rules overload;
  /// Called for each call that an overloaded thread resets unread, and for each
  /// connection beyond the limits.
  std::function<void(std::string_view peer)> on_dropped;
  /// Called for each TLS handshake whose turn is late.
  std::function<void(std::string_view address)> on_late;
  /// For a unary call to arrive whole.
  milliseconds receive_timeout{60'000};
  stream_limits streams;
  keepalive pings;
  /// For responses that wait for their client; null means no limit.
  std::shared_ptr<common::send_budget> send_budget;
};

/// Handlers by HTTP/2 path ("/Service/method"). Unknown paths are answered
/// UNIMPLEMENTED.
using method_table = text_map<std::variant<unary_handler, stream_handler>>;

/// A listener on the threads of a pool, each of which has connections of its
/// own. Handlers are called there.
class server {
public:
  /// Binds and serves. `failed_precondition` if the port cannot be bound.
  /// `pool` must run until the server was stopped.
  static result<std::unique_ptr<server>>
  start(server_settings settings, method_table methods, common::io_pool& pool);
  /// Stops at once if `stop` was not called.
  ~server();
  server(const server&) = delete;

  std::uint16_t port() const noexcept;
  std::size_t connections() const noexcept;

  /// Accepts nothing more and tells all clients to go (GOAWAY); what was sent
  /// on streams before reaches them first. Waits `grace` for open calls, then
  /// cancels them and comes back when no connection is left. Not from one of
  /// the pool's threads. Idempotent.
  void stop(milliseconds grace);

private:
  struct impl;
  explicit server(std::unique_ptr<impl> state);
  std::unique_ptr<impl> impl_;
};

} // namespace muster::rpc
