#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "actors/core/base/result.hpp"
#include "actors/support/accounts/ldap/settings.hpp"

namespace muster::ldap {

/// An LDAP server.
struct server_address {
  std::string host;
  std::uint16_t port = 0;
  bool is_ldaps = false; ///< TLS from the first byte

  /// Formats the address as a URL.
  std::string text() const;
};

/// The role that the members of a group get.
struct group_role {
  std::string group; ///< see normal_dn()
  std::string role;
};

/// Validated LDAP login settings and the values derived from them.
struct configuration {
  ldap_settings values;
  std::vector<server_address> servers; ///< at least one
  std::vector<group_role> roles;

  /// Returns the roles for a member of these groups, without duplicates.
  std::vector<std::string>
  roles_of(const std::vector<std::string>& groups) const;
};

/// Validates the settings and reads the CA file. Fails with `invalid_argument`,
/// naming the invalid setting but not its value.
result<configuration> check(ldap_settings values);

} // namespace muster::ldap
