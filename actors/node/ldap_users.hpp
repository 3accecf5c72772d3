#pragma once

#include <memory>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/result.hpp"
#include "actors/node/settings/settings.hpp"
#include "protocols/frontend/auth/external_directory.hpp"

namespace muster {

/// Returns the configured LDAP directory, or null if there is none. An
/// `invalid_argument` error names the bad setting. The directory is not
/// contacted until the first login. `time` must outlive the result.
result<std::shared_ptr<common::external_directory>>
ldap_users_of(const settings& s, const clock& time = system_clock());

} // namespace muster
