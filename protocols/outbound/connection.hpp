#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <stop_token>
#include <string>
#include <string_view>
#include <utility> // Asio's awaitable.hpp needs it

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <openssl/types.h>

#include "actors/core/base/clock.hpp"
#include "protocols/outbound/failure.hpp"
#include "protocols/outbound/options.hpp"

namespace muster::outbound {

/// An outgoing TCP connection, optionally with TLS, under one deadline.
///
/// It is used on an executor with a single thread. One `read` and one `write`
/// may overlap, but no other operations. Only the stop token may be triggered
/// from another thread.
/// After the deadline or a cancellation, every operation fails at once.
/// Arguments must live until the operation has ended.
class connection {
public:
  connection(const boost::asio::any_io_executor& executor, milliseconds timeout,
             const std::stop_token& stop = {});
  connection(const connection&) = delete;
  connection& operator=(const connection&) = delete;
  ~connection();

  /// The allowed addresses of `host`; never empty. `port` is for error texts.
  boost::asio::awaitable<outcome<ip_addresses>>
  resolve(const std::string& host, std::uint16_t port,
          const address_options& how);

  /// Closes the previous connection, if any, and connects to the address that
  /// accepts first. Attempts are staggered (RFC 8305), so a silent address does
  /// not use up the time of the others.
  boost::asio::awaitable<outcome<void>> connect(const ip_addresses& addresses,
                                                std::uint16_t port);
  /// `resolve`, then `connect`.
  boost::asio::awaitable<outcome<void>> connect(const std::string& host,
                                                std::uint16_t port,
                                                const address_options& how);

  /// TLS 1.2 or later, with a server whose certificate names `host`.
  boost::asio::awaitable<outcome<void>> start_tls(const std::string& host,
                                                  const tls_options& how);

  /// Instead of `connect` and `start_tls`: takes over an accepted socket, and
  /// runs the server's side of the handshake with the context of `with`.
  boost::asio::awaitable<outcome<void>> accept_tls(int socket,
                                                   const trust_store& with);
  /// The other side's certificate, or null. It lives as long as the connection.
  const X509* peer_certificate() const;

  boost::asio::awaitable<outcome<void>> write(std::string_view bytes);
  /// Appends what arrives next and returns its size; 0 at the end of the
  /// stream. TLS that ends without a closure alert is a failure.
  boost::asio::awaitable<outcome<std::size_t>> read(std::string& into);

  /// Moves the deadline, unless it has passed.
  void expires_after(milliseconds timeout);
  /// Ends the current operation with `cancelled`.
  void cancel();
  /// Whether the deadline has passed or the connection was cancelled.
  bool has_ended() const;

  /// A failure with this connection's address. The deadline and a cancellation
  /// take precedence over `kind`, because they are the cause.
  std::unexpected<failure> failed(failure::kind kind, std::string detail) const;

private:
  struct state;
  std::shared_ptr<state> state_;
  std::stop_callback<std::function<void()>> on_stop_;
};

} // namespace muster::outbound
