#pragma once

#include <boost/asio/bind_executor.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "protocols/transport/net/sockets.hpp"

namespace muster::net {

/// Awaits a socket. Binding to the socket's own executor lets Asio resume the
/// coroutine directly. The coroutine's type-erased executor would cost an
/// allocation and an extra dispatch each time.
inline auto wait_for(tcp_socket& socket, tcp_socket::wait_type what,
                     boost::system::error_code& ec) {
  return socket.async_wait(
      what, boost::asio::bind_executor(
                socket.get_executor(),
                boost::asio::redirect_error(boost::asio::use_awaitable, ec)));
}

} // namespace muster::net
