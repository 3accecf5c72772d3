#pragma once

#include <optional>

#include "actors/core/base/result.hpp"
#include "actors/node/settings/settings.hpp"
#include "protocols/common/access/oidc_log_in.hpp"

namespace muster {

/// What the settings say of log-in by an OpenID Connect provider, ready to be
/// used.
struct oidc_parts {
  oidc::configuration from;
  common::oidc_transport by;
};

/// Nothing if no provider is set, or nobody is asked who they are: many files
/// have Nacos' samples. `invalid_argument`: names the setting at fault.
result<std::optional<oidc_parts>> oidc_of(const settings& s);

} // namespace muster
