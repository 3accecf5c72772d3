#include "protocols/transport/net/greeting.hpp"

#include <cerrno>
#include <optional>

#include <sys/socket.h>

#include "protocols/transport/net/waiting.hpp"

namespace muster::net {

namespace {

/// First byte of a TLS record that begins a handshake (RFC 8446, 5.1).
constexpr char tls_handshake = 0x16;

/// Peeks at the first byte. Returns nullopt if the client is gone.
asio::awaitable<std::optional<char>> first_byte(tcp_socket& socket) {
  char byte = 0;
  for (boost::system::error_code ec;;) {
    co_await wait_for(socket, tcp_socket::wait_read, ec);
    if (ec)
      co_return std::nullopt;
    const auto n =
        ::recv(socket.native_handle(), &byte, 1, MSG_PEEK | MSG_DONTWAIT);
    if (n > 0)
      co_return byte;
    if (n == 0 || (errno != EAGAIN && errno != EINTR))
      co_return std::nullopt;
  }
}

asio::awaitable<bool> continue_handshake(byte_stream& with) {
  for (;;) {
    const auto step = with.continue_handshake();
    if (step == io_step::done)
      co_return true;
    if (step != io_step::wants_read && step != io_step::wants_write)
      co_return false;
    boost::system::error_code ec;
    co_await wait_for(with.socket(),
                      step == io_step::wants_read ? tcp_socket::wait_read
                                                  : tcp_socket::wait_write,
                      ec);
    if (ec)
      co_return false;
  }
}

} // namespace

asio::awaitable<greeted> greet(byte_stream& with, const tls_policy& port_tls,
                               const std::function<void()>& progress) {
  if (!port_tls.context)
    co_return greeted::open;
  const auto first = co_await first_byte(with.socket());
  if (!first)
    co_return greeted::over;
  if (*first != tls_handshake)
    co_return port_tls.plain_too ? greeted::open : greeted::not_secure;
  progress();
  const bool agreed =
      with.begin_tls(*port_tls.context) && co_await continue_handshake(with);
  co_return agreed ? greeted::open : greeted::over;
}

} // namespace muster::net
