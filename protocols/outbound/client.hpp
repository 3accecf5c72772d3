#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <vector>

#include "protocols/outbound/connection.hpp"
#include "protocols/outbound/message.hpp"
#include "protocols/outbound/response_parser.hpp"

/// The HTTP/1.1 client. Pass named variables to its coroutines: GCC 12 destroys
/// a braced temporary in a `co_await` expression twice.
namespace muster::outbound {

/// One request whose response body is read piece by piece. The server is held
/// back while nobody reads. A coroutine owns it; the rules of `connection`
/// apply. The timeout starts at construction, and destruction closes the
/// connection.
class http_stream {
public:
  http_stream(const boost::asio::any_io_executor& executor, request request,
              call_options how);

  /// Sends the request and waits for the head of the final response, whatever
  /// its status. Call it once.
  boost::asio::awaitable<outcome<void>> open();
  /// Valid after `open`. Its body is empty.
  const response& head() const noexcept { return parser_.head(); }
  /// Of the latest request, which differs from the first after a redirect.
  const http_url& url() const noexcept { return request_.url; }

  /// Appends the next part of the body and returns its size; 0 at the end. It
  /// decodes gzip, so the caller must limit what it keeps.
  boost::asio::awaitable<outcome<std::size_t>> read(std::string& into);

  /// Moves the deadline. Called before each `read`, it is an idle timeout.
  void expires_after(milliseconds timeout) { link_.expires_after(timeout); }
  void cancel() { link_.cancel(); }

private:
  friend class connection_pool;

  boost::asio::awaitable<outcome<void>> exchange();
  /// Sends the request on the open connection, and reads the response's head.
  boost::asio::awaitable<outcome<void>> send(const http_url* proxy);
  /// The filter that applies to the current request's host.
  address_options allowed_addresses() const;
  /// Returns the proxy if the request has to be addressed to it.
  boost::asio::awaitable<outcome<std::optional<http_url>>> connect();
  boost::asio::awaitable<outcome<void>> connect_to_proxy(const http_url& proxy);
  boost::asio::awaitable<outcome<void>> open_tunnel(const http_url& proxy,
                                                    const ip_addresses& hosts);
  boost::asio::awaitable<outcome<void>> read_head(std::string_view method);
  boost::asio::awaitable<outcome<void>> receive();

  request request_;
  call_options options_;
  const std::string first_host_;
  connection link_;
  response_parser parser_;
  std::string input_; ///< received and not parsed yet
  bool keeps_alive_ = false;
};

/// Sends a request and returns the whole response, whatever its status. Errors
/// start with `host:port`, and their codes are:
/// - `unavailable`, `deadline_exceeded`: the server was not reached, failed
///   verification, broke off or was too slow;
/// - `data_loss`: the response is not HTTP, is too large, or redirects badly;
/// - `permission_denied`: the address filter refused;
/// - `invalid_argument`, `cancelled`.
boost::asio::awaitable<result<response>> fetch(request request,
                                               call_options how);

/// Reuses the connections to one server, for callers that send many requests.
/// It uses no proxy and follows no redirect. One thread uses it, and it must
/// outlive its calls.
class connection_pool {
public:
  explicit connection_pool(call_options how, std::size_t idle_max = 32);

  /// Like `outbound::fetch`. A request is sent again if an idle connection
  /// turns out to be closed, so it must be idempotent. `stop` ends only this
  /// call, and must be triggered on the pool's thread.
  boost::asio::awaitable<result<response>>
  fetch(request request, milliseconds timeout, std::stop_token stop = {});

private:
  call_options options_;
  std::size_t idle_max_;
  std::vector<std::unique_ptr<http_stream>> idle_;
};

} // namespace muster::outbound
