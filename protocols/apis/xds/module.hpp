#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "actors/support/settings/row_kinds.hpp"
#include "protocols/frontend/module/module_spec.hpp"

/// Settings and registration of the xDS server for Envoy, gRPC and Istio.
namespace muster::xds {

struct api_settings {
  bool enabled = false;
  frontend::port_settings listen{.port = 15010};
  /// Nacos' switch and port, which apply unless `enabled` is set.
  bool istio_enabled = false;
  std::uint16_t istio_port = 18848;

  std::string server_id = "muster";
  std::string domain_suffix = "nacos";
  bool generates_listeners = true;
  bool generates_routes = true;
  std::uint16_t listener_port = 15001;
  bool allows_foreign_hostnames = false;

  std::uint32_t debounce_ms = 10;
  std::uint32_t streams_max = 10'000;
  std::uint32_t ack_timeout_s = 30;
};

namespace declared {

using namespace keys::kinds;
using own = api_settings;
using frontend::port_settings;

/// Released versions ignored the lenient rows, and started with any value.
inline constexpr keys::row settings[] = {
    lenient(flag<&own::enabled>("xds.enabled|mesh.xds.enabled")),
    lenient(number<&own::listen, &port_settings::port>("xds.port|mesh.xds.port",
                                                       1, 65535)),
    lenient(address<&own::listen, &port_settings::address>("xds.address")),
    lenient(flag<&own::istio_enabled>("istio.mcp.server.enabled")),
    lenient(number<&own::istio_port>("istio.mcp.server.port", 1, 65535)),
    text<&own::server_id>("xds.server-id|mesh.xds.server.id"),
    text<&own::domain_suffix>("xds.domain-suffix|istio.domain.suffix"),
    lenient(flag<&own::generates_listeners>(
        "xds.generate-listeners|mesh.xds.generate.listeners")),
    lenient(flag<&own::generates_routes>(
        "xds.generate-routes|mesh.xds.generate.routes")),
    lenient(number<&own::listener_port>(
        "xds.default-listener-port|mesh.xds.default.listener.port", 1, 65535)),
    lenient(number<&own::debounce_ms>("xds.debounce-ms|istio.debounce.after", 0,
                                      60'000)),
    flag<&own::allows_foreign_hostnames>("xds.allow-foreign-hostnames"),
    number<&own::streams_max>("xds.streams-max", 1, many),
    number<&own::ack_timeout_s>("xds.ack-timeout-seconds", 1, second_max),
    accepted("xds.sync-interval-ms|mesh.xds.sync.interval.ms"
             "|istio.debounce.max|istio.server.full"),
    lenient(flag<&own::listen, &port_settings::needs_tls>(
        "xds.tls.enabled|mesh.xds.tls.enabled")),
    explained(later("xds.tls.*|mesh.xds.tls.*"),
              "the xDS port uses the certificate of the SDK port; set tls.*"),
    later("istio.*|mesh.*|xds.*"),
};

inline bool is_enabled(const keys::setting_groups& all) {
  return all.of<own>().enabled || all.of<own>().istio_enabled;
}

inline port_settings read_port(const keys::setting_groups& all) {
  const auto& chosen = all.of<own>();
  auto out = chosen.listen;
  if (chosen.istio_enabled && !chosen.enabled)
    out.port = chosen.istio_port;
  return out;
}

inline constexpr frontend::port_spec port{
    "xds", frontend::port_kind::grpc, &read_port, "xds.port", "xds.address"};

inline void describe_exposure(const frontend::settings_context& node,
                              frontend::exposed_api& /*http*/,
                              frontend::exposed_api& grpc) {
  if (!node.clients_need_login)
    grpc.authentication = "none";
}

} // namespace declared

inline constexpr frontend::module_spec module_spec{
    .name = "xds",
    .title = "xDS",
    .port = nullptr,
    .grpc_port = &declared::port,
    .settings = declared::settings,
    .is_enabled = &declared::is_enabled,
    .describe_exposure = &declared::describe_exposure};

std::unique_ptr<frontend::api_module> make_module();

} // namespace muster::xds
