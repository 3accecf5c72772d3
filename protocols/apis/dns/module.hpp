#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/base/host_port.hpp"
#include "actors/support/settings/row_kinds.hpp"
#include "actors/support/settings/values.hpp"
#include "protocols/frontend/module/module_spec.hpp"

/// Settings and module registration of the DNS server for service discovery.
namespace muster::dns {

inline constexpr std::uint16_t default_upstream_port = 53;

struct api_settings {
  /// Off, because many hosts have a resolver or Consul on that port.
  bool enabled = false;
  frontend::port_settings listener{.port = 8600};
  /// The servers for all other names: comma-separated `host[:port]`.
  std::string upstream;
  std::chrono::milliseconds upstream_timeout{2000};
  std::uint32_t requests_per_address = 0; ///< per second; 0 = no limit
  bool prefers_zone = true;
  /// The default is what remote resolvers receive without fragmentation.
  std::uint32_t datagram_max = 1'232;
};

namespace declared {

using namespace keys::kinds;
using frontend::port_settings;

inline bool is_resolver(std::string_view text) {
  const auto where = parse_host_port(text, default_upstream_port);
  return where && values::ip_address(where->host);
}

inline constexpr keys::row settings[] = {
    flag<&api_settings::enabled>("dns.enabled"),
    address<&api_settings::listener, &port_settings::address>("dns.address"),
    number<&api_settings::listener, &port_settings::port>("dns.port", 1, 65535),
    list<is_resolver, &api_settings::upstream>(
        "dns.upstream", "comma-separated IP addresses with optional ports"),
    number<&api_settings::upstream_timeout>("dns.upstream-timeout", 10, 60'000),
    number<&api_settings::requests_per_address>("dns.requests-per-address", 0,
                                                many),
    flag<&api_settings::prefers_zone>("dns.prefer-zone"),
    number<&api_settings::datagram_max>("dns.max-udp-size", 512, 65'507),
    later("dns.*"),
};

inline constexpr frontend::port_spec own_port{
    "dns", frontend::port_kind::custom,
    &keys::value_of<&api_settings::listener>, "dns.port", "dns.address"};

/// A query that is forwarded to this server itself would loop forever.
inline std::vector<frontend::setting_error>
check(const frontend::settings_context& node) {
  const auto& own = node.settings.of<api_settings>();
  std::vector<frontend::setting_error> errors;
  for (const auto& each : values::items(own.upstream)) {
    const auto where = parse_host_port(each, default_upstream_port);
    if (own.enabled && where && where->port == own.listener.port
        && (where->host.starts_with("127.") || where->host == "::1"
            || where->host == "0.0.0.0" || where->host == "::"
            || where->host == node.address_of(own.listener)
            || where->host == node.advertised_ip))
      errors.push_back({"dns.upstream", each + " is this server itself"});
  }
  return errors;
}

inline void describe_exposure(const frontend::settings_context& node,
                              frontend::exposed_api& api,
                              frontend::exposed_api& /*grpc*/) {
  api.authentication = "none";
  api.anonymous_read.emplace_back("addresses and ports of services");
  api.is_open = node.has_open_dns_metadata;
  if (api.is_open)
    api.anonymous_read.emplace_back("metadata (TXT records)");
  else if (!node.is_strict)
    api.anonymous_read.emplace_back(
        "metadata that auth.anonymous.read or Consul's DNS token allows");
  if (!node.settings.of<api_settings>().upstream.empty())
    api.anonymous_read.emplace_back("other domains (dns.upstream)");
}

} // namespace declared

inline constexpr frontend::module_spec module_spec{
    .name = "dns",
    .title = "DNS",
    .port = &declared::own_port,
    .settings = declared::settings,
    .is_enabled = &keys::value_of<&api_settings::enabled>,
    .describe_exposure = &declared::describe_exposure,
    .check = &declared::check};

std::unique_ptr<frontend::api_module> make_module();

} // namespace muster::dns
