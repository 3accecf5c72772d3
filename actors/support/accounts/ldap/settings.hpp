#pragma once

#include <string>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/secret.hpp"

namespace muster {

/// The operator's LDAP settings. Names and defaults follow Nacos where it has
/// them. ldap::check() validates them.
struct ldap_settings {
  /// Separated by spaces. The first server that works is used.
  std::string urls = "ldap://localhost:389";
  std::string base = "dc=example,dc=org"; ///< users are below it
  /// The account that searches for users. Unlike in Nacos, there is no default
  /// password.
  std::string account = "cn=admin,dc=example,dc=org";
  secret password;
  std::string attribute = "uid"; ///< holds the login name
  /// If false, names are stored in lower case.
  bool case_sensitive = true;
  milliseconds timeout{3000}; ///< per login and URL
  /// Active Directory includes referrals to other servers in a search from its
  /// root. They are never followed. If this is false, such a response is an
  /// error.
  bool ignore_references = false;
  bool start_tls = false; ///< for ldap://
  std::string ca;         ///< PEM file; if empty, Debian's trusted CAs
  /// `GROUP:ROLE;GROUP:ROLE` maps group DNs to roles.
  std::string role_mapping;
};

} // namespace muster
