#pragma once

#include <algorithm>
#include <cctype>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "actors/core/base/secret.hpp"
#include "actors/support/settings/row_kinds.hpp"
#include "protocols/frontend/module/module_spec.hpp"

/// The Apollo API's settings and registration (protocols/frontend/module).
namespace muster::apollo {

struct api_settings {
  bool enabled = false;
  /// Default: on, unless that would expose the API on another address.
  std::optional<bool> on_main_port;
  std::string envs = "DEV"; ///< comma-separated; the first is the default
  secret admin_token;
  std::string mirror_namespace = "apollo"; ///< empty = no mirror
  /// Where clients reach the API, if that is not at the members themselves.
  std::string service_url;
};

namespace declared {

using namespace keys::kinds;

inline bool is_env_name(std::string_view text) {
  return text.size() <= 32 && std::ranges::all_of(text, [](unsigned char c) {
           return std::isalnum(c) != 0 || c == '-' || c == '_';
         });
}

inline constexpr keys::row settings[] = {
    flag<&api_settings::enabled>("apollo.enabled"),
    protection(flag<&api_settings::on_main_port>("apollo.on-main-port")),
    list<is_env_name, &api_settings::envs>(
        "apollo.envs", "comma-separated names such as DEV,PRO"),
    protection(hidden_text<&api_settings::admin_token>("apollo.admin-token")),
    may_be_empty(
        text<&api_settings::mirror_namespace>("apollo.mirror-namespace")),
    text<&api_settings::service_url>("apollo.config-service.url"),
    later("plugin.apollo.*|apollo.*"),
};

inline void describe_exposure(const frontend::settings_context& node,
                              frontend::exposed_api& http,
                              frontend::exposed_api& /*grpc*/) {
  const bool has_token =
      !node.settings.of<api_settings>().admin_token.text.empty();
  http.authentication = "access keys for clients, ";
  http.authentication += node.has_accounts ? "accounts and tokens"
                         : has_token       ? "tokens"
                                           : "none";
  http.authentication += " for the Open API";
}

inline frontend::indirect_exposure
describe_indirect(const frontend::settings_context& node) {
  const auto& own = node.settings.of<api_settings>();
  return {.guards_backups = !own.admin_token.text.empty()};
}

} // namespace declared

inline constexpr frontend::module_spec module_spec{
    .name = "apollo",
    .title = "Apollo",
    .settings = declared::settings,
    .is_enabled = &keys::value_of<&api_settings::enabled>,
    .describe_exposure = &declared::describe_exposure,
    .describe_indirect = &declared::describe_indirect,
    .on_main_port = &keys::value_of<&api_settings::on_main_port>};

std::unique_ptr<frontend::api_module> make_module();

} // namespace muster::apollo
