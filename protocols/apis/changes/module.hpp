#pragma once

#include <memory>
#include <string>

#include "actors/support/settings/row_kinds.hpp"
#include "protocols/frontend/module/module_spec.hpp"

/// Registration of the module for policies, change requests and webhooks.
namespace muster::changes {

struct api_settings {
  /// Comma-separated; empty: all but link-local ones.
  std::string webhook_networks;
  std::string webhook_ca; ///< empty: the system's
};

namespace declared {

using namespace keys::kinds;

inline constexpr keys::row settings[] = {
    list<is_network, &api_settings::webhook_networks>(
        "webhooks.networks", "comma-separated networks such as 10.0.0.0/8"),
    file<&api_settings::webhook_ca>("webhooks.ca"),
};

} // namespace declared

/// Every node enforces stored policies, so every node must be able to show and
/// remove them.
inline bool is_always_enabled(const keys::setting_groups& /*all*/) {
  return true;
}

inline constexpr frontend::module_spec module_spec{
    .name = "changes",
    .title = "Config policies",
    .port = nullptr,
    .settings = declared::settings,
    .is_enabled = &is_always_enabled};

std::unique_ptr<frontend::api_module> make_module();

} // namespace muster::changes
