#include "protocols/outbound/probing/networks.hpp"

namespace muster::probing {

bool is_address(std::string_view host) {
  return networks::address_of(host).has_value();
}

bool may_be_checked(const networks& allowed, std::string_view ip) {
  static const auto refused =
      *networks::parse("169.254.0.0/16, fe80::/10, 0.0.0.0/8, ::, 224.0.0.0/4, "
                       "ff00::/8, 255.255.255.255");
  return allowed.empty() ? networks::address_of(ip) && !refused.contains(ip)
                         : allowed.contains(ip);
}

bool is_loopback(std::string_view host) {
  static const auto loopback = *networks::parse(networks::loopback);
  if (host.ends_with('.'))
    host.remove_suffix(1);
  return host == "localhost" || host.ends_with(".localhost")
         || loopback.contains(host);
}

} // namespace muster::probing
