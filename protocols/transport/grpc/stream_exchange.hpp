#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <list>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>

#include "protocols/transport/grpc/core.hpp"
#include "protocols/transport/grpc/framing.hpp"
#include "protocols/transport/grpc/queue_claim.hpp"
#include "protocols/transport/http2/stream.hpp"

namespace muster::rpc {

/// One bidirectional gRPC stream. The HTTP/2 stream owns it. The handler may
/// share ownership, because calls after the end are harmless.
///
/// Any thread may call `write` and `close`, which only queue. The connection's
/// thread sends the data, staying slightly ahead of the client.
///
/// Invariants:
/// - Nothing is queued after `close`. An error drops the queue; OK keeps it.
/// - The queue exceeds its byte limit only if it holds a single message.
/// - The product's `on_end` is called at most once.
class stream_exchange final
    : public stream,
      public http2::exchange,
      public std::enable_shared_from_this<stream_exchange> {
public:
  stream_exchange(std::shared_ptr<server_core> core,
                  std::shared_ptr<outbox> home, http2::stream& to, coding of);

  /// Call it once, immediately after construction.
  void open(const stream_handler& make);

  /// Sends pending data or ends the stream. Runs on the connection's thread.
  void flush_pending();

  std::string_view peer() const noexcept override { return *peer_; }
  name_list certified_names() const override { return certified_names_; }
  std::string_view header(std::string_view name) const override {
    return to_->head().find(name);
  }
  void add_header(std::string_view name, std::string_view value) override {
    metadata_.head.add(name, value);
  }
  void add_trailer(std::string_view name, std::string_view value) override;
  bool write(message message) override;
  std::chrono::milliseconds when_writable(std::function<void()> call) override;
  void close(error status) override;

private:
  using clock = std::chrono::steady_clock;
  struct due {
    std::list<message> ready;
    bool closing;          ///< no messages follow these
    bool has_room = false; ///< the queue is at most half full
  };
  /// The result of a write. After `begun` and `given_up`, the connection's
  /// thread has work to do.
  enum class written : std::uint8_t { queued, begun, refused, given_up };

  void on_data(std::string_view bytes) override;
  void on_end() override;
  void on_sent() override { flush_pending(); }
  void on_expired() override;
  void on_unread_input() override {
    if (!finished_)
      events_->on_unread_input();
  }
  void on_close(http2::reset_code why) override;

  written enqueue(message& message);
  /// Rejects further writes. The caller must hold `mutex_`.
  void begin_close(error status);
  due take_due();
  void finish();

  const std::shared_ptr<server_core> core_;
  const std::shared_ptr<outbox> home_;
  const std::shared_ptr<const std::string> peer_;
  const name_list certified_names_;
  // Only the connection's thread uses these members.
  http2::stream* to_; ///< null once it is gone
  message_reader reader_;
  std::shared_ptr<stream_events> events_;
  std::function<void()> on_writable_;
  bool finished_ = false;

  /// Guards all following members. An actor that pushes must learn at once
  /// whether the queue had room, while the connection's thread empties it.
  std::mutex mutex_;
  response_metadata metadata_; ///< `open` sends and clears its headers
  std::list<message> queue_;
  std::size_t queued_bytes_ = 0;
  clock::time_point began_; ///< when the current send started
  bool sending_ = false;    ///< the client has not read everything yet
  bool closing_ = false;
  bool stalled_ = false;
  error status_;
  queue_claim unsent_{core_->settings.send_budget.get(), to_->thread(), *this};
};

} // namespace muster::rpc
