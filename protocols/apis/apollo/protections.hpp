#pragma once

#include <string_view>

#include "protocols/apis/apollo/module.hpp"
#include "protocols/frontend/module/foreign_protection.hpp"

/// The variables that protect Batata's Apollo plugin.
namespace muster::apollo::protections {

using namespace frontend::protections;

inline bool needs_credentials(const request& asked) {
  return asked.node.has_accounts
         || !asked.node.settings.of<api_settings>().admin_token.text.empty();
}

inline constexpr std::string_view remedy =
    "anyone could change Apollo's configs. Set apollo.admin-token or "
    "core.auth.enabled=true";

inline constexpr rule<> rules[] = {
    {"APOLLO_ADMIN_SERVICE_ACCESS_TOKENS", &is_any_value, &needs_credentials,
     remedy},
    {"APOLLO_OPENAPI_AUTH_ENABLED", &is_not_off, &needs_credentials, remedy},
};

} // namespace muster::apollo::protections
