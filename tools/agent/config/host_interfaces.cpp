#include <algorithm>
#include <bit>
#include <cerrno>
#include <cstring>
#include <fstream>
#include <map>
#include <memory>
#include <system_error>

#include <ifaddrs.h>
#include <net/if.h>
#include <netinet/in.h>

#include "actors/core/base/split.hpp"
#include "tools/agent/config/address_template.hpp"

namespace muster::agent::conf {

namespace {

std::string default_route_interface() {
  constexpr std::size_t destination = 1;
  constexpr std::size_t mask = 7;
  std::ifstream routes("/proc/net/route");
  for (std::string line; std::getline(routes, line);)
    if (const auto columns = split_trimmed(line, " \t");
        columns.size() > mask && columns[destination] == "00000000"
        && columns[mask] == "00000000")
      return std::string(columns[0]);
  return {};
}

ip_address ip_of(const sockaddr* socket_address, bool is_ipv6) {
  ip_address out{.v6 = is_ipv6};
  const auto offset = is_ipv6 ? offsetof(sockaddr_in6, sin6_addr)
                              : offsetof(sockaddr_in, sin_addr);
  std::memcpy(out.bytes.data(),
              reinterpret_cast<const char*>(socket_address) + offset,
              out.size());
  return out;
}

} // namespace

result<std::vector<interface_address>> host_interfaces() {
  ifaddrs* first = nullptr;
  if (getifaddrs(&first) != 0)
    return fail(errc::unavailable,
                "cannot list the network interfaces: "
                    + std::generic_category().message(errno));
  const std::unique_ptr<ifaddrs, void (*)(ifaddrs*)> owner(first, freeifaddrs);
  const auto default_name = default_route_interface();
  std::multimap<unsigned, interface_address> by_index;
  for (const auto* entry = first; entry; entry = entry->ifa_next) {
    const int family = entry->ifa_addr ? entry->ifa_addr->sa_family : AF_UNSPEC;
    if ((family != AF_INET && family != AF_INET6) || !entry->ifa_netmask)
      continue;
    // Go reports an address with the label `eth0:1` as one of `eth0`.
    std::string_view label = entry->ifa_name;
    const std::string name(take_until(label, ':'));
    interface_address address{.name = name,
                              .ip = ip_of(entry->ifa_addr, family == AF_INET6),
                              .flags = entry->ifa_flags,
                              .has_default_route = name == default_name};
    for (const auto byte : ip_of(entry->ifa_netmask, address.ip.v6).bytes)
      address.prefix_length += static_cast<unsigned>(std::popcount(byte));
    by_index.emplace(if_nametoindex(name.c_str()), std::move(address));
  }
  std::vector<interface_address> out;
  out.reserve(by_index.size());
  for (auto& entry : by_index)
    out.push_back(std::move(entry.second));
  return out;
}

} // namespace muster::agent::conf
