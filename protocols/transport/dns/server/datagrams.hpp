#pragma once

#include <array>
#include <cstddef>
#include <string>
#include <string_view>

#include <netinet/in.h>
#include <sys/socket.h>

#include <boost/asio/basic_datagram_socket.hpp>
#include <boost/asio/ip/udp.hpp>

#include "actors/core/base/result.hpp"
#include "protocols/transport/net/sockets.hpp"

/// UDP socket I/O for the DNS server.
namespace muster::dns {

using datagram_socket =
    net::asio::basic_datagram_socket<net::asio::ip::udp, net::executor>;

/// A datagram's source, and the local address that it was sent to. The response
/// must come from that address, or clients treat it as forged.
struct envelope {
  sockaddr_storage from{};
  socklen_t from_size = 0;
  alignas(cmsghdr) std::array<char, CMSG_SPACE(sizeof(in6_pktinfo))> to{};
  std::size_t to_size = 0;

  /// The sender's numeric address.
  std::string address() const;
};

/// Opens one thread's socket on a port that the process's threads share. With
/// `probe`, the port must not be in use yet.
result<datagram_socket> open_datagrams(net::asio::io_context& io,
                                       const net::asio::ip::udp::endpoint& at,
                                       bool probe);

/// Receives the next datagram. Returns -1 if there is none or on an error.
ssize_t take_datagram(datagram_socket& socket, std::string& into,
                      envelope& about);
/// Returns false if the kernel does not accept the datagram.
bool send_datagram(datagram_socket& socket, std::string_view subject,
                   const envelope& to);

} // namespace muster::dns
