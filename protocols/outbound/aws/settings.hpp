#pragma once

#include <string>

namespace muster::aws {

/// The `kms.aws.*` settings. AWS's own variables apply to those that are empty.
struct kms_settings {
  std::string region, url, ca, credentials_file, profile;
};

} // namespace muster::aws
