#pragma once

#include <array>
#include <atomic>
#include <cstddef>
#include <limits>
#include <memory>
#include <string_view>
#include <utility>

#include "protocols/base/async/batch_queue.hpp"
#include "protocols/base/limits/limits.hpp"
#include "protocols/base/limits/receive_shares.hpp"
#include "protocols/transport/grpc/server.hpp"
#include "protocols/transport/http2/stream.hpp"

namespace muster::rpc {

/// The state that all calls of a gRPC server share. The calls own it jointly,
/// because a handler can respond after the server is destroyed.
struct server_core {
  server_core(server_settings s, method_table m)
      : settings(std::move(s)), methods(std::move(m)),
        calls(settings.calls_max), bytes(settings.memory_bytes_max),
        shares(bytes, 2 * settings.message_bytes_max) {}

  const server_settings settings;
  const method_table methods;
  common::permits calls; ///< unary calls that products are handling
  common::permits bytes; ///< bytes of messages that are being received
  /// The shares of `bytes`. A compressed message is held in both forms.
  common::receive_shares shares;
  /// Once the server has stopped, its threads can end at any time. `stop` waits
  /// for the other threads that are posting work to them.
  std::atomic<bool> is_stopped{false};
  std::atomic<std::size_t> posting{0};
};

/// The headers that start every response.
inline constexpr std::array<http2::field, 2> ok_response_headers{
    {{":status", "200"}, {"content-type", "application/grpc"}}};

/// The headers and trailers that a handler adds to a response.
struct response_metadata {
  http2::field_list head;
  http2::field_list end;
};

/// Starts a response. Call these three only on the stream's own thread.
void respond(http2::stream& to, const http2::field_list& more);

/// Ends a stream with a status.
void finish_with(http2::stream& to, const error& status,
                 const http2::field_list& more);

/// Ends a stream that has no response yet, in a single frame.
void refuse(http2::stream& to, const error& status,
            std::string_view http_status = "200",
            const response_metadata* more = nullptr);

class stream_exchange;

/// Passes streams with pending output or a pending end from any thread to their
/// own, with one wake-up per batch.
class outbox : public std::enable_shared_from_this<outbox> {
public:
  explicit outbox(net::executor thread) : thread_(thread) {}
  void add(std::shared_ptr<stream_exchange> target);

private:
  void send_all();

  const net::executor thread_;
  /// It needs no limit: a stream enters it once to send, and once to close.
  common::batch_queue<std::shared_ptr<stream_exchange>> waiting_{
      std::numeric_limits<std::size_t>::max()};
};

} // namespace muster::rpc
