#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "protocols/base/limits/overload.hpp"
#include "protocols/transport/http2/byte_queue.hpp"
#include "protocols/transport/http2/fields.hpp"
#include "protocols/transport/net/sockets.hpp"

namespace muster::http2 {

class name_values;
class session;

/// Why a stream was or is reset (RFC 9113, 7).
enum class reset_code : std::uint32_t {
  no_error = 0,
  protocol_error = 1,
  internal_error = 2,
  refused_stream = 7, ///< nothing was done, the client may send it again
  cancel = 8,
  enhance_your_calm = 11,
};

/// Handles one request. It is created when the headers have arrived, is called
/// on the connection's thread, and must not block.
class exchange {
public:
  virtual ~exchange() = default;
  /// A piece of the body. It counts against the client's window until it is
  /// released (`stream::release`).
  virtual void on_data(std::string_view bytes) = 0;
  /// The request is complete.
  virtual void on_end() = 0;
  /// Called as requested by `stream::notify_when_sent`.
  virtual void on_sent() {}
  /// The time given to `stream::expire_after` has passed.
  virtual void on_expired() {}
  /// Called now and then while the connection's input waits for its turn.
  virtual void on_unread_input() {}
  /// The server is stopping, so a handler that is only waiting must finish.
  virtual void on_drain() {}
  /// The last call, after which the stream is destroyed. `why` is `no_error` if
  /// both sides ended the stream.
  virtual void on_close(reset_code why) = 0;
};

/// The server side of a request. Its session owns it. Only the connection's
/// thread may use it, and only until `exchange::on_close` returns. Calls that
/// come too late are ignored.
class stream {
public:
  stream(session& on, std::int32_t id) : session_(on), id_(id) {}
  stream(const stream&) = delete;

  /// Includes pseudo-headers such as ":path".
  const field_list& head() const noexcept { return head_; }
  /// Moves the headers out, for callers that outlive the stream.
  field_list take_head() noexcept { return std::move(head_); }
  /// Returns the owner's name for the client.
  const std::shared_ptr<const std::string>& client() const noexcept;
  /// See `net::byte_stream::certified_names`.
  std::shared_ptr<const std::vector<std::string>> certified_names() const;
  /// Returns the executor that runs all work of this stream.
  net::executor thread() const;
  /// A place for what the handlers of one connection share. It starts as null.
  std::shared_ptr<void>& connection_state() noexcept;
  /// When the connection began to handle its current input or output.
  net::io_time turn_began() const noexcept;
  /// How long the connection's current input has waited to be read.
  const common::turn_delay& turn_delay() const noexcept;
  /// Reports that the current input contains load. On a busy thread, the
  /// connection's next input then waits for a turn before it is read.
  void note_call() noexcept;
  bool has_calls_in_turn() const noexcept;
  bool is_complete() const noexcept { return complete_; }
  /// Whether header fields were dropped because they exceeded the size limit.
  bool is_cut() const noexcept { return cut_; }

  /// Sends 100 Continue, for clients that wait for it before sending the body.
  void send_100_continue();
  /// Sends the response headers, with ":status" first. Call it once.
  void respond(std::span<const field> head);
  void respond(const field_list& head);
  /// Sends a response that consists only of headers.
  void respond_only(std::span<const field> head);
  void respond_only(const field_list& head);
  /// Data added to this queue is sent after the next `send` or `finish`.
  byte_queue& body() noexcept { return body_; }
  void send();
  /// Requests `exchange::on_sent` once at most `bytes` of the body are still
  /// queued, unless the stream ends at that point.
  void notify_when_sent(std::size_t bytes = 0);
  /// Ends the response after the queued data and these trailers.
  void finish(std::span<const field> trailers = {});
  /// Ends the stream immediately and drops the queued data.
  void reset(reset_code why);

  /// Marks request bytes as consumed, which reopens the flow control window.
  void release(std::size_t bytes);
  /// Schedules one call of `exchange::on_expired`, replacing any earlier timer.
  void expire_after(milliseconds time);
  void expire_never() { expires_ = net::io_time::max(); }

private:
  friend session;
  friend struct callbacks;

  void submit(const name_values& head, bool has_body);

  session& session_;
  const std::int32_t id_;
  std::size_t place_ = 0; ///< in the session's list
  field_list head_;
  byte_queue body_;
  field_list trailers_;
  std::shared_ptr<exchange> owner_;
  net::io_time expires_ = net::io_time::max();
  std::size_t unreleased_ = 0;
  std::size_t notify_below_ = 0;
  std::size_t held_ = 0; ///< its part of the session's `held_`
  reset_code closed_with_ = reset_code::no_error;
  bool complete_ = false;
  bool cut_ = false;
  bool responded_ = false;
  bool finished_ = false;
  bool waiting_ = false;   ///< nghttp2 was told that there is no data now
  bool notifying_ = false; ///< wants `on_sent`
  bool dropped_ = false;   ///< its body was discarded; a reset is on its way
  bool closed_ = false;
};

} // namespace muster::http2
