#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "actors/accounts/oidc/settings.hpp"
#include "actors/core/base/http_url.hpp"
#include "actors/core/base/result.hpp"

namespace muster::oidc {

/// What somebody with a value among the provider's roles is.
struct value_role {
  std::string value;
  std::string role;
};

/// Settings that were checked, and what they come to.
struct configuration {
  oidc_settings values;
  http_url issuer;
  http_url redirect;
  std::vector<value_role> roles;

  /// Of somebody with these values; each once.
  std::vector<std::string>
  roles_of(const std::vector<std::string>& values_shown) const;
  /// All that it gives, and takes from who has not got the value any more.
  std::vector<std::string> managed_roles() const;
  /// Where a log-in begins, as browsers reach it.
  std::string login_url() const;
};

/// Who has this role may do everything.
inline constexpr std::string_view admin_role = "ROLE_ADMIN";

/// `invalid_argument`: names the setting at fault, and not its value.
result<configuration> check(oidc_settings values);

} // namespace muster::oidc
