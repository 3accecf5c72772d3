#include "protocols/transport/net/admission.hpp"

#include <utility>

#include "actors/core/base/network.hpp"

namespace muster::net {

admission::place::~place() {
  if (home_)
    home_->left(address_);
}

std::optional<admission::place> admission::take(std::string address) {
  if (!all_.take())
    return std::nullopt;
  if (const auto network = network_of(address); !addresses_.take(network)) {
    if (!may_exceed_ || !may_exceed_(address)) {
      all_.give();
      return std::nullopt;
    }
    addresses_.take_beyond(network);
  }
  return place(shared_from_this(), std::move(address));
}

void admission::left(const std::string& address) {
  addresses_.give(network_of(address));
  all_.give();
  if (all_.in_use() != 0)
    return;
  // Taking the lock prevents a lost wake-up between the check and the wait.
  { const std::lock_guard lock(mutex_); }
  empty_.notify_all();
}

bool admission::wait_empty(milliseconds at_most) {
  std::unique_lock lock(mutex_);
  return empty_.wait_for(lock, at_most, [this] { return in_use() == 0; });
}

} // namespace muster::net
