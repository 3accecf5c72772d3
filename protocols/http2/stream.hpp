#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "actors/core/base/clock.hpp"
#include "protocols/http2/byte_queue.hpp"
#include "protocols/http2/fields.hpp"
#include "protocols/net/sockets.hpp"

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

/// Whoever answers one request. Made when its head is there, called on its
/// connection's thread, and must not block.
class exchange {
public:
  virtual ~exchange() = default;
  /// A piece of the body. It counts against the client's window until it is
  /// released (`stream::release`).
  virtual void on_data(std::string_view bytes) = 0;
  /// The request is complete.
  virtual void on_end() = 0;
  /// Asked for by `stream::tell_when_sent`.
  virtual void on_sent() {}
  /// The time given to `stream::expire_after` has passed.
  virtual void on_expired() {}
  /// The server stops: whoever only waits for something is to end.
  virtual void on_drain() {}
  /// The last call; the stream is gone after it. `no_error` if both sides ended
  /// it.
  virtual void on_close(reset_code why) = 0;
};

/// The server's side of a request. Owned by its session; only for the
/// connection's thread, until `exchange::on_close` has come back. Whatever
/// cannot be done any more is ignored.
class stream {
public:
  stream(session& on, std::int32_t id) : session_(on), id_(id) {}
  stream(const stream&) = delete;

  /// Pseudo-fields (":path") included.
  const field_list& head() const noexcept { return head_; }
  /// For somebody who outlives the stream.
  field_list take_head() noexcept { return std::move(head_); }
  /// How the owner calls the client.
  const std::shared_ptr<const std::string>& client() const noexcept;
  /// Where everything of this stream is done.
  net::executor thread() const;
  /// Whether the request is complete.
  bool is_complete() const noexcept { return complete_; }
  /// Whether fields of the head are missing, since it was too long.
  bool is_cut() const noexcept { return cut_; }

  /// Asks for the body (100 Continue), for clients that wait for that.
  void ask_for_body();
  /// The head of the answer, ":status" first. Once.
  void respond(std::span<const field> head);
  void respond(const field_list& head);
  /// The whole answer in one head, without a body.
  void respond_only(std::span<const field> head);
  void respond_only(const field_list& head);
  /// What is added here goes out after the next `send` or `finish`.
  byte_queue& body() noexcept { return body_; }
  void send();
  /// `exchange::on_sent` comes as soon as no more than `bytes` of the body are
  /// left here, unless that ends the stream.
  void tell_when_sent(std::size_t bytes = 0);
  /// The answer ends with what was queued, and these.
  void finish(std::span<const field> trailers = {});
  /// Ends the stream now; what was queued is dropped.
  void reset(reset_code why);

  /// Bytes of the request that were used up.
  void release(std::size_t bytes);
  /// `exchange::on_expired` comes then, once; a new time replaces the old one.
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
  std::size_t tell_below_ = 0;
  std::size_t held_ = 0; ///< its part of the session's `held_`
  reset_code closed_with_ = reset_code::no_error;
  bool complete_ = false;
  bool cut_ = false;
  bool responded_ = false;
  bool finished_ = false;
  bool waiting_ = false; ///< nghttp2 was told that there is no data now
  bool telling_ = false; ///< wants `on_sent`
  bool dropped_ = false; ///< its body was discarded; a reset is on its way
  bool closed_ = false;
};

} // namespace muster::http2
