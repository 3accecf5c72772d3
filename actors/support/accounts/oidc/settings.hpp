#pragma once

#include <chrono>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/secret.hpp"
#include "actors/core/base/split.hpp"

namespace muster {

/// The settings of one login provider. Names and defaults follow Nacos 3.2
/// where it has them. oidc::check() validates them.
struct oidc_settings {
  std::string issuer; ///< its URL; empty disables this login
  /// Used in paths and in the names of the provider's users.
  std::string name = "oidc";
  std::string client_id;
  secret client_secret;
  /// This provider's callback URL, as browsers reach it.
  std::string redirect_uri;
  std::string scope = "openid";
  std::string username_claim = "sub";
  std::string roles_claim; ///< can be nested: `realm_access.roles`
  /// Users with this value in the roles claim are administrators. If it is
  /// empty, none are.
  std::string admin_role;
  /// `VALUE:ROLE;VALUE:ROLE` maps other values to roles.
  std::string role_mapping;
  /// If false, only existing users can log in.
  bool create_users = true;
  /// How long the provider's keys and metadata are cached.
  std::chrono::seconds keys_kept{3600};
  std::string ca; ///< PEM file; if empty, the system's CAs
  /// Allows a provider on another host without TLS.
  bool plaintext = false;

  // Only the providers in `oauth_settings` have the remaining settings.
  std::string type = "oidc";
  bool enabled = true;
  /// GitHub's URLs. If all are empty, those of github.com apply.
  std::string authorize_endpoint;
  std::string token_endpoint;
  std::string userinfo_endpoint;
  /// Comma-separated. Only members of one of these can log in with GitHub.
  std::string allowed_organizations;
  std::string allowed_teams;
};

/// Any number of named providers, with the setting names of Batata.
struct oauth_settings {
  /// Comma-separated. Providers that are not listed have no effect, because
  /// earlier versions ignored them and files from Batata still contain them.
  std::string active;
  /// By their names in lower case.
  std::map<std::string, oidc_settings> providers;

  std::vector<std::string> active_names() const {
    std::vector<std::string> names;
    for (const auto listed : split_trimmed(active, ","))
      names.push_back(ascii::lower(listed));
    return names;
  }

  /// What the names of a provider's settings begin with.
  static std::string prefix_of(std::string_view name) {
    return "core.auth.oauth.providers." + std::string(name) + '.';
  }
};

} // namespace muster
