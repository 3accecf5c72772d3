#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include <boost/asio/awaitable.hpp>

#include "actors/api/request_meta.hpp"
#include "actors/core/access/caller.hpp"
#include "actors/core/base/result.hpp"
#include "protocols/common/requests/params.hpp"

/// HTTP as handlers see it: no sockets, no parser, no product words.
namespace muster::http {

namespace asio = boost::asio;

enum class method : std::uint8_t { get, head, post, put, patch, del, options };
inline constexpr std::size_t method_count = 7;

/// "GET" …
std::string_view to_string(method m) noexcept;

/// Header names and the like: ASCII letter case ignored.
bool equal_ignoring_case(std::string_view a, std::string_view b) noexcept;

/// One request. Views point into the connection's buffer and are valid until
/// the response is handed back, across every `co_await` of the handler.
/// Used by one thread, the connection's.
class request {
public:
  using field = std::pair<std::string_view, std::string_view>;

  method verb = method::get;
  std::string_view target;   ///< as sent: path and query
  std::string_view path;     ///< percent-decoded, without query
  std::string_view raw_path; ///< the same as sent
  /// Slashes or backslashes are there only once it is decoded: `path` then says
  /// another thing than `raw_path`.
  bool has_encoded_slash = false;
  /// The front of `path` that is the product's context path; empty if the
  /// client left it out.
  std::string_view context_path;
  std::string_view query; ///< raw, without '?'
  std::string_view body;
  std::vector<field> headers;
  /// What the `{name}` segments of the route's pattern matched, decoded.
  std::vector<field> path_values;
  /// Of a path with encoded slashes: what `path_values` are views into.
  std::list<std::string> path_parts;
  std::string_view peer_ip;         ///< TCP peer, text form
  std::string_view version = "1.1"; ///< of HTTP: 1.0, 1.1 or 2
  bool is_tls = false;
  api::request_meta meta;
  /// Who asks; set before the handler runs.
  access::caller caller;

  /// First header of that name, letter case ignored; empty if absent.
  std::string_view header(std::string_view name) const noexcept;
  bool has_header(std::string_view name) const noexcept;

  /// What `{name}` matched; empty if the pattern has no such segment.
  std::string_view path_value(std::string_view name) const noexcept;

  /// Query and form parameters merged, the query's value first. Parsed at first
  /// use; the listener refused requests that `check_params` refuses.
  const common::params& params() const;
  /// `invalid_argument` with the cause if there are more parameters than
  /// `common::params::count_max`, or a form that is broken.
  result<void> check_params() const;

  /// Whether the body is a form by its Content-Type: its fields are parameters.
  bool has_form() const noexcept { return form_kind() != form::none; }

  /// `path` without the context path.
  std::string_view path_below_context() const noexcept {
    return path.substr(context_path.size());
  }

  /// First of X-Forwarded-For, else X-Real-IP, else the peer.
  std::string_view source_ip() const noexcept;

  /// Back to an empty GET; keeps memory for the next request.
  void reset() noexcept;

private:
  enum class form : std::uint8_t { none, urlencoded, multipart };
  form form_kind() const noexcept;
  result<void> read_params(common::params& into) const;

  mutable common::params params_;
  mutable bool params_parsed_ = false;
};

/// Takes the parts of a body that is made while it is sent. Used by one thread,
/// the connection's.
class body_writer {
public:
  virtual ~body_writer() = default;
  /// Sends the bytes, and waits while the client is slow. False: it is gone,
  /// and nothing more is sent.
  virtual asio::awaitable<bool> write(std::string_view bytes) = 0;
};

/// A WebSocket (RFC 6455). Used by one thread, the connection's. That the
/// client has closed is told by the request's `client_link`.
class websocket {
public:
  virtual ~websocket() = default;
  /// Called for each message of the client; without it they are dropped.
  std::function<void(std::string_view bytes)> on_message;
  /// Sends a text message, or a binary one. False: the client is gone.
  virtual asio::awaitable<bool> write(std::string_view bytes,
                                      bool is_text = true) = 0;
};

/// What makes an answer while it is sent; one of the two. It may use the
/// handler's `context`. An exception cuts the connection off, so that the
/// client does not take a part for the whole.
struct live_answer {
  std::function<asio::awaitable<void>(body_writer&)> body;
  /// The socket is closed when this has ended.
  std::function<asio::awaitable<void>(websocket&)> talk;
};

/// One response. Framing headers (Content-Length, Connection, Date) are the
/// listener's work. CR, LF and NUL in header values are sent as spaces.
struct response {
  unsigned status = 200;
  /// Empty = no Content-Type header.
  std::string content_type;
  std::vector<std::pair<std::string, std::string>> headers;
  /// The body; shared when it comes from a snapshot's render cache.
  std::variant<std::string, std::shared_ptr<const std::string>> body;
  /// If set: status line, headers and body already rendered, sent as it is
  /// (must be made by `render()`); of the other members only `headers` count.
  std::shared_ptr<const std::string> rendered;
  /// If set, this makes the body: for server-sent events, exports, WebSocket.
  /// A route whose answers last is a `long_poll` one.
  std::shared_ptr<const live_answer> live;

  std::string_view body_view() const noexcept;
};

/// `return reply(404, "text/plain;charset=UTF-8", "config data not exist\n");`
response reply(unsigned status, std::string_view content_type,
               std::string body);
/// An answer from a render cache.
response reply(std::shared_ptr<const std::string> rendered);

/// An answer whose body is written by `source`, in parts.
response stream(unsigned status, std::string_view content_type,
                std::function<asio::awaitable<void>(body_writer&)> source);
/// Goes on as a WebSocket; 426 if the client did not ask for one.
response talk(const request& asked,
              std::function<asio::awaitable<void>(websocket&)> with);

/// Serialises a whole response for `response::rendered`. The listener puts in
/// the date of the moment and, where needed, `Connection`; it leaves the body
/// out for HEAD.
std::string render(const response& r);

/// The client's end of a request being handled: lets a held request end early.
/// Lives as long as the request; used by the connection's thread only.
class client_link {
public:
  virtual ~client_link() = default;

  /// True once the client has closed its side while the request was held.
  bool gone() const noexcept { return gone_; }

  /// Runs `call` (at most once, on this thread) when the client closes; starts
  /// watching the connection for that. An empty function stops it. Replaces the
  /// one set before. `actor_bridge::inbox::wait` does this for its callers.
  void on_gone(std::function<void()> call);

protected:
  /// Starts watching the connection; may be called again.
  virtual void watch_close() = 0;
  /// The connection's side: the client has closed.
  void set_gone();
  bool gone_ = false;

private:
  std::function<void()> call_;
};

} // namespace muster::http
