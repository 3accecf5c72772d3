#include "protocols/transport/dns/server/datagrams.hpp"

#include <cstring>

#include <arpa/inet.h>

#include <boost/asio/ip/v6_only.hpp>

namespace muster::dns {

namespace {

namespace asio = net::asio;
using asio::ip::udp;
using boost::system::error_code;
using reuse_port =
    asio::detail::socket_option::boolean<SOL_SOCKET, SO_REUSEPORT>;
using tell_to_v4 = asio::detail::socket_option::boolean<IPPROTO_IP, IP_PKTINFO>;
using tell_to_v6 =
    asio::detail::socket_option::boolean<IPPROTO_IPV6, IPV6_RECVPKTINFO>;

/// Large enough for the kernel to queue a burst instead of dropping it.
constexpr int buffer_bytes = 1 << 20;

error_code bind(datagram_socket& socket, const udp::endpoint& at, bool shared) {
  error_code ec;
  const bool v6 = at.address().is_v6();
  if (socket.open(at.protocol(), ec)
      || (shared && socket.set_option(reuse_port(true), ec))
      || (v6 && socket.set_option(asio::ip::v6_only(false), ec))
      || (v6 ? socket.set_option(tell_to_v6(true), ec)
             : socket.set_option(tell_to_v4(true), ec))
      || socket.bind(at, ec))
    return ec;
  error_code ignored; // as much as the host allows
  socket.set_option(asio::socket_base::receive_buffer_size(buffer_bytes),
                    ignored);
  return socket.non_blocking(true, ec);
}

/// Lets routing choose the response's outgoing interface.
void forget_interface(msghdr& head) {
  for (auto* one = CMSG_FIRSTHDR(&head); one != nullptr;
       one = CMSG_NXTHDR(&head, one)) {
    if (one->cmsg_level == IPPROTO_IP && one->cmsg_type == IP_PKTINFO) {
      in_pktinfo info{};
      std::memcpy(&info, CMSG_DATA(one), sizeof info);
      info.ipi_ifindex = 0;
      std::memcpy(CMSG_DATA(one), &info, sizeof info);
    } else if (one->cmsg_level == IPPROTO_IPV6
               && one->cmsg_type == IPV6_PKTINFO) {
      in6_pktinfo info{};
      std::memcpy(&info, CMSG_DATA(one), sizeof info);
      if (!IN6_IS_ADDR_LINKLOCAL(&info.ipi6_addr))
        info.ipi6_ifindex = 0;
      std::memcpy(CMSG_DATA(one), &info, sizeof info);
    }
  }
}

} // namespace

std::string envelope::address() const {
  std::array<char, INET6_ADDRSTRLEN> out{};
  if (from.ss_family == AF_INET6) {
    sockaddr_in6 v6{};
    std::memcpy(&v6, &from, sizeof v6);
    inet_ntop(AF_INET6, &v6.sin6_addr, out.data(), out.size());
  } else {
    sockaddr_in v4{};
    std::memcpy(&v4, &from, sizeof v4);
    inet_ntop(AF_INET, &v4.sin_addr, out.data(), out.size());
  }
  return out.data();
}

result<datagram_socket> open_datagrams(asio::io_context& io,
                                       const udp::endpoint& at, bool probe) {
  error_code ec;
  if (probe && at.port() != 0) {
    // Bind without sharing first, or a second server could use the port
    // unnoticed. Do not use `io`: its thread may keep a closed socket bound
    // until it next wakes.
    asio::io_context idle;
    datagram_socket alone(idle.get_executor());
    ec = bind(alone, at, false);
  }
  datagram_socket socket(io.get_executor());
  if (!ec)
    ec = bind(socket, at, true);
  if (ec)
    return fail(errc::failed_precondition,
                "cannot listen on " + at.address().to_string() + " UDP port "
                    + std::to_string(at.port()) + ": " + ec.message());
  return socket;
}

ssize_t take_datagram(datagram_socket& socket, std::string& into,
                      envelope& about) {
  iovec part{into.data(), into.size()};
  msghdr head{};
  head.msg_name = &about.from;
  head.msg_namelen = sizeof about.from;
  head.msg_iov = &part;
  head.msg_iovlen = 1;
  head.msg_control = about.to.data();
  head.msg_controllen = about.to.size();
  const auto size = ::recvmsg(socket.native_handle(), &head, 0);
  about.from_size = head.msg_namelen;
  about.to_size = head.msg_controllen;
  return size;
}

bool send_datagram(datagram_socket& socket, std::string_view subject,
                   const envelope& to) {
  auto copy = to;
  iovec part{const_cast<char*>(subject.data()), subject.size()};
  msghdr head{};
  head.msg_name = &copy.from;
  head.msg_namelen = copy.from_size;
  head.msg_iov = &part;
  head.msg_iovlen = 1;
  head.msg_control = copy.to.data();
  head.msg_controllen = copy.to_size;
  forget_interface(head);
  return ::sendmsg(socket.native_handle(), &head, 0)
         == static_cast<ssize_t>(subject.size());
}

} // namespace muster::dns
