#include "protocols/transport/net/greeting.hpp"

#include <cerrno>
#include <optional>

#include <poll.h>
#include <sys/socket.h>

#include "protocols/base/async/fair_turns.hpp"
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

bool has_closed(tcp_socket& socket) {
  pollfd watched{
      .fd = socket.native_handle(), .events = POLLRDHUP, .revents = 0};
  return !socket.is_open() || ::poll(&watched, 1, 0) > 0;
}

/// A handshake costs as much as dozens of requests, so thousands of them would
/// block the loop for seconds.
asio::awaitable<common::turn_delay> wait_for_turn(tcp_socket& socket,
                                                  std::string_view address) {
  auto& turns = common::fair_turns::of_loop(socket.get_executor().context());
  if (!turns.note_arrival())
    co_return common::turn_delay{};
  co_return co_await turns.wait(common::input_owner_of(address, &socket));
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

asio::awaitable<greeted> greet(byte_stream& with, std::string_view address,
                               const tls_policy& port_tls,
                               const handshake_turn& on_turn) {
  if (!port_tls.context)
    co_return greeted::open;
  const auto first = co_await first_byte(with.socket());
  if (!first)
    co_return greeted::over;
  if (*first != tls_handshake)
    co_return port_tls.plain_too ? greeted::open : greeted::not_secure;
  const auto delay = co_await wait_for_turn(with.socket(), address);
  on_turn(delay);
  if (has_closed(with.socket()))
    co_return greeted::over;
  const bool agreed =
      with.begin_tls(*port_tls.context) && co_await continue_handshake(with);
  co_return agreed ? greeted::open : greeted::over;
}

} // namespace muster::net
