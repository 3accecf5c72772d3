#pragma once

#include "actors/support/settings/row_kinds.hpp"
#include "protocols/frontend/module/module_spec.hpp"

/// A sample product that counts ticks. The guide to extensions explains it.
namespace muster::sample {

struct api_settings {
  bool enabled = false;
  std::uint32_t tick_ms = 1000;
  frontend::port_settings grpc{.port = 9190};
};

inline constexpr keys::row setting_rows[] = {
    keys::kinds::flag<&api_settings::enabled>("sample.enabled"),
    keys::kinds::number<&api_settings::tick_ms>("sample.tick-ms", 10, 60'000),
    keys::kinds::number<&api_settings::grpc, &frontend::port_settings::port>(
        "sample.grpc-port", 1, 65535)};

inline constexpr frontend::port_spec own_port{
    "sample-grpc", frontend::port_kind::grpc,
    &keys::value_of<&api_settings::grpc>, "sample.grpc-port"};

inline constexpr frontend::module_spec module_spec{
    .name = "sample",
    .title = "Sample",
    .grpc_port = &own_port,
    .settings = setting_rows,
    .is_enabled = &keys::value_of<&api_settings::enabled>};

std::unique_ptr<frontend::api_module> make_module();

} // namespace muster::sample
