#pragma once

#include <vector>

#include "actors/core/base/result.hpp"
#include "actors/node/settings/settings.hpp"
#include "protocols/frontend/auth/oidc_log_in.hpp"

namespace muster {

/// The dependencies of one login provider, built from the settings.
struct oidc_parts {
  oidc::configuration from;
  common::oidc_transport by;
};

/// Returns no provider if authentication is off, because many files contain
/// Nacos' sample values. `invalid_argument` names a bad setting.
result<std::vector<oidc_parts>> oidc_of(const settings& s);

} // namespace muster
