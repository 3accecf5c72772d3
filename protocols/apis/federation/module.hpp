#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/host_port.hpp"
#include "actors/support/settings/row_kinds.hpp"
#include "protocols/frontend/module/module_spec.hpp"

/// Settings and registration of federation: replication between datacenters.
namespace muster::federation {

struct api_settings {
  bool enabled = false;
  frontend::port_settings listener{.port = 9850};
  /// Comma-separated `host[:port]`. Empty: all members, with this node's port.
  std::string advertise;
  std::uint32_t stale_after_s = 60;
  std::uint32_t forget_after_s = 259'200;
  std::uint32_t compare_every_s = 3'600;
  std::uint32_t journal_keys = 100'000;
};

namespace declared {

using namespace keys::kinds;
using frontend::port_settings;
using own = api_settings;

inline bool is_address(std::string_view text) {
  return parse_host_port(ascii::trim_space(text), 1).has_value();
}

inline constexpr keys::row settings[] = {
    flag<&own::enabled>("federation.enabled"),
    address<&own::listener, &port_settings::address>("federation.address"),
    number<&own::listener, &port_settings::port>("federation.port", 1, 65535),
    list<is_address, &own::advertise>("federation.advertise",
                                      "a list of HOST or HOST:PORT"),
    number<&own::stale_after_s>("federation.stale-after-seconds", 1, many),
    number<&own::forget_after_s>("federation.forget-after-seconds", 1, many),
    number<&own::compare_every_s>("federation.compare-every-seconds", 1, many),
    number<&own::journal_keys>("federation.journal-keys", 1, many),
};

inline constexpr frontend::port_spec own_port{
    "federation", frontend::port_kind::custom, &keys::value_of<&own::listener>,
    "federation.port", "federation.address"};

inline void describe_exposure(const frontend::settings_context& /*node*/,
                              frontend::exposed_api& api,
                              frontend::exposed_api& /*grpc*/) {
  api.tls = "required";
  api.authentication = "certificates of linked clusters";
}

} // namespace declared

inline constexpr frontend::module_spec module_spec{
    .name = "federation",
    .title = "Federation",
    .port = &declared::own_port,
    .settings = declared::settings,
    .is_enabled = &keys::value_of<&api_settings::enabled>,
    .describe_exposure = &declared::describe_exposure};

std::unique_ptr<frontend::api_module> make_module();

} // namespace muster::federation
