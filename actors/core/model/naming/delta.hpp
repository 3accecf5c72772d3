#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "muster/record.pb.h"

namespace muster::model {

/// What one command changed in the definition, persistent instances and
/// overrides of a service, so that its actor need not read all of them again.
/// It travels in `service_changed`, within one node only. Immutable, any
/// thread.
struct service_delta {
  struct endpoint {
    std::string ip;
    std::uint32_t port = 0;
    /// All that is now stored for this address and port, in any cluster.
    std::vector<pb::InstanceRecord> instances;
  };
  struct override_row {
    std::string ip;
    std::uint32_t port = 0;
    std::string cluster;
    std::optional<pb::OverrideRecord> values; ///< none: it was removed
  };

  std::vector<endpoint> endpoints;
  std::vector<override_row> overrides;
  std::optional<pb::ServiceRecord> definition; ///< none: it is unchanged
  /// By the keys of `synced_instances`. The value is a serialized
  /// `InstanceRecord`, or empty if the instance was removed.
  std::vector<std::pair<std::string, std::string>> synced;
};

} // namespace muster::model
