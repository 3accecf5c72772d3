#pragma once

#include <chrono>
#include <string>

#include "actors/core/base/secret.hpp"

namespace muster {

/// The operator's OpenID Connect settings. Names and defaults follow Nacos 3.2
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
};

} // namespace muster
