#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/core/base/result.hpp"

/// What a product sees of gRPC: bytes in, bytes out, no generated code. Codes
/// of errors are gRPC's own.
namespace muster::rpc {

/// Bytes to be sent: one after the other. Long ones are not copied.
struct message {
  std::string text = {};
  std::shared_ptr<const std::string> shared = {}; ///< may be null
  std::string_view after = {};                    ///< a literal

  std::size_t size() const noexcept {
    return text.size() + (shared ? shared->size() : 0) + after.size();
  }
};

/// The DNS names in a client's verified certificate; null without one.
using name_list = std::shared_ptr<const std::vector<std::string>>;

/// A unary call whose request has arrived. Owned by the server; lives until
/// `finish` or `fail`, of which exactly one must be called, once, from any
/// thread; the object must not be touched afterwards.
class unary_call {
public:
  /// The connection's text form (`ipv4:1.2.3.4:5678`): the same for all calls
  /// of one TCP connection and unique while that lives.
  virtual std::string_view peer() const noexcept = 0;
  virtual name_list certified_names() const { return nullptr; }
  /// First metadata value of that (lower-case) name; empty if absent. Of a name
  /// that ends with "-bin" as it was sent, in base64.
  virtual std::string_view header(std::string_view name) const = 0;
  /// Calls `each` with the name and the value of all its metadata.
  virtual void each_header(
      const std::function<void(std::string_view, std::string_view)>& each)
      const = 0;
  virtual std::string_view request() const noexcept = 0;
  /// Whether the product must refuse the call, because its connection keeps
  /// sending more than its share of an overloaded port.
  virtual bool is_excess() const noexcept = 0;
  /// Declares that the product delays the call on purpose. From now on it does
  /// not count as load, so the product must limit the number of such calls.
  virtual void mark_delayed() = 0;

  /// Metadata of the answer, for its head or its end; before `finish` or
  /// `fail`. Names in lower case; values of "-bin" in base64.
  virtual void add_header(std::string_view name, std::string_view value) = 0;
  virtual void add_trailer(std::string_view name, std::string_view value) = 0;

  virtual void finish(message response) = 0;
  virtual void fail(error status) = 0;

protected:
  ~unary_call() = default;
};

/// A unary method. Its functions are called on the connection's thread and must
/// not block.
struct unary_handler {
  using probe_test = bool (*)(std::string_view request);

  explicit unary_handler(std::function<void(unary_call&)> handler = {},
                         probe_test test = nullptr)
      : run(std::move(handler)), is_probe(test) {}

  std::function<void(unary_call&)> run;
  /// Recognizes health checks, which are never queued or refused for overload.
  /// It may be null.
  probe_test is_probe;
};

/// The server's side of a bidirectional stream. Any thread may call the
/// members; they are safe after the end.
class stream {
public:
  virtual ~stream() = default;
  virtual std::string_view peer() const noexcept = 0;
  virtual name_list certified_names() const { return nullptr; }

  /// As a unary call's; only while the `stream_handler` runs.
  virtual std::string_view header(std::string_view name) const = 0;
  virtual void add_header(std::string_view name, std::string_view value) = 0;
  /// As a unary call's; before `close`.
  virtual void add_trailer(std::string_view name, std::string_view value) = 0;

  /// Queues one message. False, and nothing is queued, if the stream is over or
  /// its queue is full. A stream whose messages have not left for
  /// `stream_limits::stalled_after` is closed by this.
  virtual bool write(message one) = 0;
  /// After a refused `write`, on the connection's thread only: runs `call` once
  /// on that thread when the queue is half empty. Replaces an earlier one; an
  /// empty function cancels it. Returns the time until the client counts as
  /// stalled: write again then, which closes the stream if it still is.
  virtual std::chrono::milliseconds
  when_writable(std::function<void()> call) = 0;

  /// Ends the stream. With `ok` the client gets what was queued, otherwise that
  /// is dropped. A client that does not take what is on its way sees CANCELLED,
  /// others `status`. Idempotent, the first one counts.
  virtual void close(error status) = 0;
};

/// The product's side of a stream. Calls come one after the other, on the
/// connection's thread, and must not block.
class stream_events {
public:
  virtual ~stream_events() = default;
  virtual void on_message(std::string_view message) = 0;
  /// The client has sent its last message. True: the product closes the stream
  /// when it has no more to say; else it ends well after this.
  virtual bool on_half_close() { return false; }
  /// The client has sent something that the overloaded server has not read yet.
  virtual void on_unread_input() {}
  /// The last call: the stream is over, or its connection is gone.
  virtual void on_end() = 0;
};

/// Makes the product's side of a stream that was just opened.
using stream_handler =
    std::function<std::shared_ptr<stream_events>(std::shared_ptr<stream>)>;

} // namespace muster::rpc
