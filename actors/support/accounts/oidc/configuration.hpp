#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/base/http_url.hpp"
#include "actors/core/base/result.hpp"
#include "actors/support/accounts/oidc/settings.hpp"

namespace muster::oidc {

/// Maps a value of the provider's roles claim to a role.
struct value_role {
  std::string value;
  std::string role;
};

/// Validated OpenID Connect login settings and the values derived from them.
struct configuration {
  oidc_settings values;
  http_url issuer;
  http_url redirect;
  std::vector<value_role> roles;
  /// Returns the current client secret. Null: that of `values` stays in use.
  std::function<std::string()> secret_source = {};

  /// Returns the roles for a user with these values, without duplicates.
  std::vector<std::string>
  roles_of(const std::vector<std::string>& values_shown) const;
  /// All roles that the mapping grants, and revokes if a user loses the value.
  std::vector<std::string> managed_roles() const;
  /// The URL at which browsers start a login.
  std::string login_url() const;
};

/// This role has all permissions.
inline constexpr std::string_view admin_role = "ROLE_ADMIN";

/// Fails with `invalid_argument`, naming the invalid setting but not its value.
result<configuration> check(oidc_settings values);

} // namespace muster::oidc
