#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "actors/support/settings/row_kinds.hpp"
#include "protocols/apis/consul/module.hpp"
#include "protocols/frontend/module/module_spec.hpp"

/// Settings and registration of the port that host agents connect to.
namespace muster::agents {

struct api_settings {
  bool enabled = false;
  /// Consul's gossip port, which `retry_join` and firewalls already name.
  frontend::port_settings listener{.port = 8301};
  bool trusts_certificates = false;
  std::uint32_t mass_failure_percent = 33;
};

namespace declared {

using namespace keys::kinds;
using frontend::port_settings;

inline constexpr keys::row settings[] = {
    flag<&api_settings::enabled>("agents.enabled"),
    address<&api_settings::listener, &port_settings::address>("agents.address"),
    number<&api_settings::listener, &port_settings::port>("agents.port", 1,
                                                          65535),
    flag<&api_settings::trusts_certificates>("agents.trust-certificates"),
    number<&api_settings::mass_failure_percent>("agents.mass-failure-percent",
                                                1, 100),
};

inline constexpr frontend::port_spec own_port{
    "agents", frontend::port_kind::grpc,
    &keys::value_of<&api_settings::listener>, "agents.port", "agents.address"};

inline std::vector<frontend::setting_error>
check(const frontend::settings_context& node) {
  const auto& api = node.settings.of<consul::api_settings>();
  if (!node.settings.of<api_settings>().enabled
      || (api.enabled && api.http.port != 0))
    return {};
  return {frontend::setting_error{
      "agents.enabled", "host agents use the Consul API, so set "
                        "consul.enabled=true and keep consul.port open"}};
}

inline void describe_exposure(const frontend::settings_context& node,
                              frontend::exposed_api& http,
                              frontend::exposed_api& grpc) {
  consul::declared::describe_exposure(node, grpc, http);
}

} // namespace declared

inline constexpr frontend::module_spec module_spec{
    .name = "agents",
    .title = "Host agents",
    .port = nullptr,
    .grpc_port = &declared::own_port,
    .settings = declared::settings,
    .is_enabled = &keys::value_of<&api_settings::enabled>,
    .describe_exposure = &declared::describe_exposure,
    .check = &declared::check,
    .enforces_strict_mode = true};

std::unique_ptr<frontend::api_module> make_module();

} // namespace muster::agents
