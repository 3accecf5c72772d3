#pragma once

#include <array>
#include <memory>
#include <mutex>
#include <string_view>
#include <utility>
#include <vector>

#include "protocols/common/limits/limits.hpp"
#include "protocols/common/limits/receive_shares.hpp"
#include "protocols/grpc/server.hpp"
#include "protocols/http2/stream.hpp"

namespace muster::rpc {

/// What all calls of a server share. They hold it: a product may answer after
/// the server has gone.
struct server_core {
  server_core(server_settings s, method_table m)
      : settings(std::move(s)), methods(std::move(m)),
        calls(settings.calls_max), bytes(settings.memory_bytes_max),
        shares(bytes, 2 * settings.message_bytes_max) {}

  const server_settings settings;
  const method_table methods;
  common::permits calls; ///< unary ones that a product has
  common::permits bytes; ///< of messages that are being received
  /// Of `bytes`. A compressed message is held in both forms.
  common::receive_shares shares;
};

/// What every answered call begins with.
inline constexpr std::array<http2::field, 2> good_head{
    {{":status", "200"}, {"content-type", "application/grpc"}}};

/// What a product adds to an answer.
struct answer_metadata {
  http2::field_list head;
  http2::field_list end;
};

/// Begins an answer. These are for the stream's own thread only.
void respond(http2::stream& to, const http2::field_list& more);

/// Ends a stream with a status.
void finish_with(http2::stream& to, const error& status,
                 const http2::field_list& more);

/// The same for one that was not answered yet, in a single frame.
void refuse(http2::stream& to, const error& status,
            std::string_view http_status = "200",
            const answer_metadata* more = nullptr);

class stream_exchange;

/// Streams that have something to send or to end, from any thread to theirs:
/// one wake-up for many.
class outbox : public std::enable_shared_from_this<outbox> {
public:
  explicit outbox(net::executor thread) : thread_(thread) {}
  void add(std::shared_ptr<stream_exchange> one);

private:
  void send_all();

  const net::executor thread_;
  std::mutex mutex_;
  std::vector<std::shared_ptr<stream_exchange>> waiting_;
};

} // namespace muster::rpc
