#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "actors/core/base/clock.hpp"
#include "xds/base.pb.h"

/// Setters for the values that many xDS messages have. Pure, any thread.
namespace muster::xds {

inline constexpr std::string_view type_url_prefix = "type.googleapis.com/";

inline void set_duration(wire::Duration& to, milliseconds span) {
  to.set_seconds(span.count() / 1000);
  to.set_nanos(static_cast<std::int32_t>(span.count() % 1000 * 1'000'000));
}

inline void set_any(wire::Any& to, std::string_view type, std::string bytes) {
  to.set_type_url(std::string(type_url_prefix).append(type));
  to.set_value(std::move(bytes));
}

inline void set_address(wire::Address& to, std::string host,
                        std::uint16_t port) {
  to.mutable_socket_address()->set_address(std::move(host));
  to.mutable_socket_address()->set_port_value(port);
}

/// Where a client finds the resources that another resource names.
struct config_source {
  /// Envoy's cluster for Muster. Empty: on the same aggregated stream.
  std::string cluster;
  bool is_delta = false;
  bool operator==(const config_source&) const = default;
};

inline void set_config_source(wire::ConfigSource& to,
                              const config_source& from) {
  constexpr std::uint32_t version_3 = 2;
  constexpr std::uint32_t grpc_api = 2;
  constexpr std::uint32_t delta_grpc_api = 3;
  to.set_resource_api_version(version_3);
  if (from.cluster.empty()) {
    to.mutable_ads();
    return;
  }
  auto& api = *to.mutable_api_config_source();
  api.set_api_type(from.is_delta ? delta_grpc_api : grpc_api);
  api.set_transport_api_version(version_3);
  api.add_grpc_services()->mutable_envoy_grpc()->set_cluster_name(from.cluster);
}

} // namespace muster::xds
