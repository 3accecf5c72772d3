// This file is compiled alone, because the C library's shorter `tcp_info`
// conflicts with the kernel's.
#include "actors/runtime/peer/packet_counter.hpp"

#include <cstddef>
#include <utility>

#include <linux/tcp.h>
#include <netinet/in.h>
#include <sys/socket.h>

namespace muster::runtime {

std::optional<fitness::packet_counts> packet_counter::take(int socket) {
  tcp_info info{};
  socklen_t size = sizeof info;
  if (getsockopt(socket, IPPROTO_TCP, TCP_INFO, &info, &size) != 0
      || size <= offsetof(tcp_info, tcpi_dsack_dups))
    return std::nullopt;
  const totals current{.socket = socket,
                       .sent = info.tcpi_data_segs_out,
                       .resent = info.tcpi_total_retrans,
                       .duplicates = info.tcpi_dsack_dups};
  const auto before = std::exchange(previous_, current);
  // A new connection can have the descriptor of the previous one.
  if (socket != before.socket || current.sent < before.sent
      || current.resent < before.resent
      || current.duplicates < before.duplicates)
    return std::nullopt;
  // A packet that has arrived twice was only late.
  return fitness::packet_counts{.sent = current.sent - before.sent,
                                .lost =
                                    std::int64_t{current.resent - before.resent}
                                    - (current.duplicates - before.duplicates)};
}

} // namespace muster::runtime
