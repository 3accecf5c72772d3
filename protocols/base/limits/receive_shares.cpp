#include "protocols/base/limits/receive_shares.hpp"

#include <algorithm>
#include <utility>

#include "actors/core/base/network.hpp"

namespace muster::common {

bool receive_shares::claim::grow(std::string_view address, std::size_t added,
                                 std::size_t total) {
  const auto eighth = of_.budget_.max() / 8;
  const auto in_use = of_.budget_.in_use() + added;
  const bool is_small = total <= small_bytes_max;
  // Ordinary requests take no lock while there is plenty of room.
  if (is_small && in_use <= eighth)
    return true;
  if (in_use > std::max((is_small ? 7 : 6) * eighth, of_.body_bytes_max_))
    return false;
  const auto share = std::max((is_small ? 4 : 2) * eighth, of_.body_bytes_max_);
  if (bytes_ == 0)
    network_ = network_of(address);
  if (!of_.bytes_by_network_.take_up_to(network_, added, share))
    return false;
  bytes_ += added;
  return true;
}

void receive_shares::claim::release() noexcept {
  if (bytes_ != 0)
    of_.bytes_by_network_.give(network_, std::exchange(bytes_, 0));
}

} // namespace muster::common
