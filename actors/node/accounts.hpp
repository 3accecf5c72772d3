#pragma once

#include "actors/core/base/result.hpp"
#include "actors/node/settings/settings.hpp"
#include "protocols/frontend/auth/authorizer.hpp"

/// Derives the authentication configuration from the settings.
namespace muster {

/// Returns which APIs require authentication.
common::auth_switches switches_of(const settings& s);

/// Fails with `invalid_argument` for a key that is too short or publicly known,
/// or for invalid settings of LDAP or of a module's provider. These are ignored
/// if authentication is off, because many files contain Nacos' sample values.
result<common::authenticator_settings> accounts_of(const settings& s);

} // namespace muster
