#pragma once

#include <memory>
#include <string>
#include <vector>

#include "actors/support/settings/row_kinds.hpp"
#include "protocols/frontend/module/module_spec.hpp"

/// A sample authentication provider, whose users are in a file.
namespace muster::sample_login {

struct api_settings {
  bool enabled = false;
  std::string file;  ///< has lines of NAME:HASH:ROLE,ROLE
  std::string roles; ///< those that the file can grant, comma-separated
};

inline constexpr keys::row setting_rows[] = {
    keys::kinds::flag<&api_settings::enabled>("sample-login.enabled"),
    keys::kinds::file<&api_settings::file>("sample-login.file"),
    keys::kinds::text<&api_settings::roles>("sample-login.roles")};

inline std::vector<frontend::setting_error>
check_settings(const frontend::settings_context& node) {
  const auto& own = node.settings.of<api_settings>();
  if (own.enabled && own.file.empty())
    return {{.key = "sample-login.file", .message = "is required"}};
  return {};
}

inline constexpr frontend::module_spec module_spec{
    .name = "sample-login",
    .title = "Sample login",
    .port = nullptr,
    .settings = setting_rows,
    .is_enabled = &keys::value_of<&api_settings::enabled>,
    .check = &check_settings};

std::unique_ptr<frontend::api_module> make_module();

} // namespace muster::sample_login
