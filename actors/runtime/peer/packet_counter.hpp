#pragma once

#include <cstdint>
#include <optional>

#include "actors/core/fitness/packet_loss.hpp"

namespace muster::runtime {

/// Reads the kernel's counts of the packets that one link has sent and lost.
/// Unlike the arrival of messages, they do not depend on how busy a node is.
class packet_counter {
public:
  /// Returns the counts since the previous call. There are none for the first
  /// call with a connection, or if the kernel does not report them.
  std::optional<fitness::packet_counts> take(int socket);

private:
  struct totals {
    int socket = -1;
    std::uint32_t sent = 0;
    std::uint32_t resent = 0;
    std::uint32_t duplicates = 0;
  };
  totals previous_;
};

} // namespace muster::runtime
