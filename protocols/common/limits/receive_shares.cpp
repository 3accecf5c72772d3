#include "protocols/common/limits/receive_shares.hpp"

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
  const std::lock_guard lock(of_.mutex_);
  auto& all = of_.bytes_by_network_;
  const auto found = all.find(network_);
  if ((found != all.end() ? found->second : 0) + added > share)
    return false;
  if (added != 0)
    all[network_] += added;
  bytes_ += added;
  return true;
}

void receive_shares::claim::release() noexcept {
  if (bytes_ == 0)
    return;
  const std::lock_guard lock(of_.mutex_);
  const auto found = of_.bytes_by_network_.find(network_);
  found->second -= std::exchange(bytes_, 0);
  if (found->second == 0)
    of_.bytes_by_network_.erase(found);
}

} // namespace muster::common
