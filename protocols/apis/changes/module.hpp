#pragma once

#include <memory>

#include "protocols/frontend/module/module_spec.hpp"

/// Registration of the module that manages config policies.
namespace muster::changes {

/// Every node enforces stored policies, so every node must be able to show and
/// remove them.
inline bool is_always_enabled(const keys::setting_groups& /*all*/) {
  return true;
}

inline constexpr frontend::module_spec module_spec{.name = "changes",
                                                   .title = "Config policies",
                                                   .port = nullptr,
                                                   .settings = {},
                                                   .is_enabled =
                                                       &is_always_enabled};

std::unique_ptr<frontend::api_module> make_module();

} // namespace muster::changes
