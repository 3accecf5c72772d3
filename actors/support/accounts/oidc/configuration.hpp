#pragma once

#include <functional>
#include <optional>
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

/// The prefix of the settings of the provider that Nacos' files describe.
inline constexpr std::string_view plugin_prefix = "core.auth.plugin.oidc.";

struct github_configuration {
  http_url authorize;
  http_url token;
  http_url user;
  /// `organization` and `organization/team`, in lower case. Never empty.
  std::vector<std::string> allowed;
};

/// A provider's validated settings and the values derived from them.
struct configuration {
  oidc_settings values;
  std::string prefix; ///< of the names of its settings
  /// Set if the provider is GitHub, which has no issuer.
  std::optional<github_configuration> github;
  http_url issuer;
  http_url redirect;
  std::vector<value_role> roles;
  /// Returns the current client secret. Null: that of `values` stays in use.
  std::function<std::string()> secret_source = {};
  /// Learns whether GitHub worked, which its HTTP statuses do not show. A
  /// user's own mistake is not reported. May be null.
  std::function<void(const result<void>&)> report_health = {};

  /// Returns the roles for a user with these values, without duplicates.
  std::vector<std::string>
  roles_of(const std::vector<std::string>& values_shown) const;
  /// All roles that the mapping grants, and revokes if a user loses the value.
  std::vector<std::string> managed_roles() const;
  /// The URL at which browsers start a login.
  std::string login_url() const;
  /// Stored with each user, and must match at every later login.
  std::string user_source() const;
};

/// This role has all permissions.
inline constexpr std::string_view admin_role = "ROLE_ADMIN";

/// Fails with `invalid_argument`, naming the invalid setting but not its value.
result<configuration> check(oidc_settings values,
                            std::string_view prefix = plugin_prefix);

} // namespace muster::oidc
