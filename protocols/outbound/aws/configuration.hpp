#pragma once

#include <functional>
#include <string>

#include "actors/core/base/http_url.hpp"
#include "actors/core/base/result.hpp"
#include "protocols/outbound/aws/credentials.hpp"
#include "protocols/outbound/aws/settings.hpp"

namespace muster::aws {

struct kms_configuration {
  std::string region;
  http_url endpoint;
  std::string ca; ///< empty: the system's CAs
  /// Empty if the environment has the credentials.
  std::string credentials_file;
  std::string profile;
  credentials from_environment;
};

/// Returns an environment variable, or "" if it is not set.
using variable_reader = std::function<std::string(const char* name)>;

/// Settings take precedence over variables. Fails with `invalid_argument` and a
/// message that names the setting or variable. Pure; any thread.
result<kms_configuration> configure_kms(const kms_settings& settings,
                                        const variable_reader& variable);

} // namespace muster::aws
