#pragma once

#include <memory>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/result.hpp"
#include "actors/node/settings/settings.hpp"
#include "protocols/frontend/auth/external_directory.hpp"

namespace muster {

/// Returns what checks the passwords of external users: LDAP, the provider of
/// an enabled module, or null. An `invalid_argument` error names the bad
/// setting. Nothing is contacted until the first login. `time` must outlive the
/// result.
result<std::shared_ptr<common::external_directory>>
login_provider_of(const settings& s, const clock& time = system_clock());

} // namespace muster
