#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include <boost/asio/awaitable.hpp>

#include "actors/api/request_meta.hpp"
#include "actors/core/access/caller.hpp"
#include "actors/core/base/result.hpp"
#include "protocols/base/http/audit_list.hpp"
#include "protocols/base/http/params.hpp"

/// HTTP as handlers see it, independent of sockets, parsers and products.
namespace muster::http {

namespace asio = boost::asio;

enum class method : std::uint8_t { get, head, post, put, patch, del, options };
inline constexpr std::size_t method_count = 7;

/// Returns the method's name, such as "GET".
std::string_view to_string(method m) noexcept;
std::optional<method> parse_method(std::string_view name) noexcept;

/// Compares header names and similar tokens, ignoring ASCII case.
bool equal_ignoring_case(std::string_view a, std::string_view b) noexcept;

/// One request. Its views point into the connection's buffer and stay valid
/// until the response is returned, across every `co_await` of the handler. Only
/// the connection's thread uses it.
class request {
public:
  using field = std::pair<std::string_view, std::string_view>;

  method verb = method::get;
  std::string_view target;   ///< as sent: path and query
  std::string_view path;     ///< percent-decoded, without query
  std::string_view raw_path; ///< the path as sent
  /// Whether decoding adds slashes or backslashes, so that `path` has other
  /// segments than `raw_path`.
  bool has_encoded_slash = false;
  /// The prefix of `path` that is the product's context path, or empty if the
  /// client omitted it.
  std::string_view context_path;
  std::string_view query; ///< raw, without '?'
  std::string_view body;
  std::vector<field> headers;
  /// What the `{name}` segments of the route's pattern matched, decoded.
  std::vector<field> path_values;
  /// Owns the strings that `path_values` views if the path has encoded slashes.
  std::list<std::string> path_parts;
  std::string_view peer_ip;         ///< TCP peer, text form
  std::string_view version = "1.1"; ///< of HTTP: 1.0, 1.1 or 2
  bool is_tls = false;
  /// The linked datacenter that has forwarded the request, or empty. `peer_ip`
  /// is then its client. No header can set this.
  std::string_view forwarded_by;
  api::request_meta meta;
  /// The caller, which is set before the handler runs.
  access::caller caller;
  /// For the audit log, if only the handler knows what it changes. The first
  /// replaces the resource that admitted the request; the second is its detail.
  common::audit_list changed_resources, change_details;

  /// Returns the first header with this name, ignoring case, or "".
  std::string_view header(std::string_view name) const noexcept;
  bool has_header(std::string_view name) const noexcept;

  /// Returns what `{name}` matched, or "" if the pattern has no such segment.
  std::string_view path_value(std::string_view name) const noexcept;

  /// Returns the query and form parameters, with the query's values first. They
  /// are parsed on first use. The listener has already applied `check_params`.
  const common::params& params() const;
  /// Fails with `invalid_argument` and the cause if there are more than
  /// `common::params::count_max` parameters or the form is malformed.
  result<void> check_params() const;

  /// Whether the Content-Type marks the body as a form of parameters.
  bool has_form() const noexcept { return form_kind() != form::none; }

  /// `path` without the context path.
  std::string_view path_below_context() const noexcept {
    return path.substr(context_path.size());
  }

  /// Returns the first of X-Forwarded-For, else X-Real-IP, else the peer.
  std::string_view source_ip() const noexcept;

  /// Resets to an empty GET, and keeps the memory for the next request.
  void reset() noexcept;

private:
  enum class form : std::uint8_t { none, urlencoded, multipart };
  form form_kind() const noexcept;
  result<void> read_params(common::params& into) const;

  mutable common::params params_;
  mutable bool params_parsed_ = false;
};

/// Writes a streamed body. The listener owns it, and only the connection's
/// thread uses it.
class body_writer {
public:
  virtual ~body_writer() = default;
  /// Sends the bytes, and waits if the client is slow. Returns false if the
  /// client is gone, after which nothing more is sent.
  virtual asio::awaitable<bool> write(std::string_view bytes) = 0;
};

/// A WebSocket (RFC 6455). The listener owns it, and only the connection's
/// thread uses it. The request's `client_link` reports when the client closes.
class websocket {
public:
  virtual ~websocket() = default;
  /// Called for each message from the client. If unset, messages are dropped.
  std::function<void(std::string_view bytes)> on_message;
  /// Sends a text or binary message. Returns false if the client is gone.
  virtual asio::awaitable<bool> write(std::string_view bytes,
                                      bool is_text = true) = 0;
};

/// Produces a streamed response. Exactly one of the two functions is set, and
/// it can use the handler's `context`. An exception aborts the connection, so
/// that the client does not mistake a partial response for a complete one.
struct streamed_response {
  std::function<asio::awaitable<void>(body_writer&)> body;
  /// The socket is closed when this function ends.
  std::function<asio::awaitable<void>(websocket&)> talk;
};

/// One response. The listener adds the framing headers (Content-Length,
/// Connection, Date). CR, LF and NUL in header values are sent as spaces.
struct response {
  unsigned status = 200;
  /// If empty, no Content-Type header is sent.
  std::string content_type;
  std::vector<std::pair<std::string, std::string>> headers;
  /// The body; shared when it comes from a snapshot's render cache.
  std::variant<std::string, std::shared_ptr<const std::string>> body;
  /// If set, this is the status line, headers and body from `render()`, which
  /// are sent as they are. Of the other members, only `headers` is used.
  std::shared_ptr<const std::string> rendered;
  /// If set, this produces the body, as for server-sent events, exports and
  /// WebSockets. A route with long-lived responses must be a `long_poll` route.
  std::shared_ptr<const streamed_response> live;

  std::string_view body_view() const noexcept;
};

/// `return reply(404, "text/plain;charset=UTF-8", "config data not exist\n");`
response reply(unsigned status, std::string_view content_type,
               std::string body);
/// Returns a response from a render cache.
response reply(std::shared_ptr<const std::string> rendered);

/// Returns a response whose body `source` writes in parts.
response stream(unsigned status, std::string_view content_type,
                std::function<asio::awaitable<void>(body_writer&)> source);
/// Upgrades to a WebSocket, or returns 426 if the client did not request one.
response talk(const request& request,
              std::function<asio::awaitable<void>(websocket&)> with);

/// Serializes a whole response for `response::rendered`. The listener inserts
/// the current date and, if needed, `Connection`. It omits the body for HEAD.
std::string render(const response& r);

/// The client's side of a request, which lets a held request end early. It
/// lives as long as the request, and only the connection's thread uses it.
class client_link {
public:
  virtual ~client_link() = default;

  /// True once the client has closed its side while the request was held.
  bool gone() const noexcept { return gone_; }

  /// Watches the connection and runs `call`, at most once and on this thread,
  /// when the client closes. It replaces any earlier callback, and an empty
  /// function cancels. `actor_bridge::inbox::wait` does this for its callers.
  void on_gone(std::function<void()> call);

protected:
  /// Starts watching the connection; may be called again.
  virtual void watch_close() = 0;
  /// The connection calls this when the client has closed.
  void set_gone();
  bool gone_ = false;

private:
  std::function<void()> call_;
};

} // namespace muster::http
