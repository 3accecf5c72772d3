#include "actors/core/base/network.hpp"

#include "actors/core/base/ip_address.hpp"

namespace muster {

std::string network_of(std::string_view address) {
  const auto ip = ip_address::parse(address.substr(0, address.find('%')));
  if (!ip)
    return '?' + std::string(address);
  const auto bytes = ip->as_ipv6();
  const std::string_view all(reinterpret_cast<const char*>(bytes.data()),
                             bytes.size());
  constexpr std::string_view ipv4_front{"\0\0\0\0\0\0\0\0\0\0\xFF\xFF", 12};
  return std::string(all.starts_with(ipv4_front) ? all.substr(ipv4_front.size())
                                                 : all.substr(0, 8));
}

} // namespace muster
