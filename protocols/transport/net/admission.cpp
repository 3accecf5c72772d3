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
  open_.enter();
  return place(shared_from_this(), std::move(address));
}

void admission::left(const std::string& address) {
  addresses_.give(network_of(address));
  all_.give();
  open_.leave();
}

} // namespace muster::net
