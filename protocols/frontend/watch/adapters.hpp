#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "protocols/frontend/watch/watcher.hpp"
#include "protocols/transport/grpc/call.hpp"

/// Long polls and streams on top of a `watcher`. All run on the watcher's
/// thread, and their arguments outlive them.
namespace muster::frontend {

/// When to call again if nothing wakes the watcher. Empty: finished.
using next_call = std::optional<steady_time>;

/// Reads the tables and compares them with what the client has. Finishes when
/// it has a response; otherwise it gives the poll's deadline.
using compare_step = std::function<boost::asio::awaitable<next_call>()>;

/// Calls `compare` now and after each wake-up. `changes` already has its
/// watches, so no change falls between comparing and waiting. False if the
/// deadline passed, the client went or the group stopped first.
boost::asio::awaitable<bool>
long_poll(watcher& changes, http::client_link& client, compare_step compare);

/// Takes the messages of a stream. Owned by the pump.
class stream_sink {
public:
  virtual ~stream_sink() = default;
  /// False, and nothing is sent, if there is no room; the source is called
  /// again when there is. `event` is the name of a server-sent event.
  virtual bool offer(std::string message, std::string_view event) = 0;
  bool offer(std::string message) { return offer(std::move(message), {}); }
  /// An offer was refused, and another one would be too.
  virtual bool is_full() const { return false; }
};

/// Offers what the client has not got yet, a limited amount per call. It is
/// called at the start, after each wake-up and at the time that it gave. Over
/// HTTP it is not called again before the client has taken what was offered.
using stream_source =
    std::function<boost::asio::awaitable<next_call>(stream_sink&)>;

/// These run until the source has finished or the HTTP client has gone. The
/// owner of a gRPC stream closes it, and has the source finish in `on_end`.
boost::asio::awaitable<void> pump(watcher& changes, rpc::stream& to,
                                  stream_source source);
boost::asio::awaitable<void> pump(watcher& changes, http::websocket& to,
                                  http::client_link& client,
                                  stream_source source);
/// Server-sent events. A comment is sent after `keep_alive` without an event.
boost::asio::awaitable<void> pump(watcher& changes, http::body_writer& to,
                                  http::client_link& client,
                                  stream_source source,
                                  std::optional<milliseconds> keep_alive);

/// A response whose body is server-sent events.
http::response sse_response(
    std::function<boost::asio::awaitable<void>(http::body_writer&)> body);

} // namespace muster::frontend
