#pragma once

#include <chrono>
#include <memory>

#include "actors/support/settings/row_kinds.hpp"
#include "protocols/frontend/module/module_spec.hpp"

/// Settings and registration of bridges to the systems that Muster replaces.
namespace muster::bridge {

struct api_settings {
  bool enabled = false;
  std::chrono::seconds verify_interval{600}; ///< 0: never
};

inline constexpr keys::row setting_rows[] = {
    keys::kinds::flag<&api_settings::enabled>("bridge.enabled"),
    keys::kinds::number<&api_settings::verify_interval>(
        "bridge.verify-interval-seconds", 0, 86'400)};

inline constexpr frontend::module_spec module_spec{
    .name = "bridge",
    .title = "Bridges",
    .port = nullptr,
    .settings = setting_rows,
    .is_enabled = &keys::value_of<&api_settings::enabled>};

std::unique_ptr<frontend::api_module> make_module();

} // namespace muster::bridge
