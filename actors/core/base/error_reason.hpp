#pragma once

#include <cstdint>

#include "actors/core/base/result.hpp"

namespace muster {

/// The specific cause of an error, so that callers need not match its text. The
/// numbers are stored and sent between nodes, so they are never reused.
enum class error_reason : std::uint16_t {
  none = 0,
  /// A member runs a version that does not support the write.
  member_too_old = 1,
  /// A member has not reported its version yet.
  member_version_unknown = 2,
  /// A newer version wrote the command or the data (model/command_set.hpp).
  newer_command_set = 3,
  /// Another API or datacenter manages the config. The message says which.
  config_managed_elsewhere = 4,
  /// The config capacities of the Nacos API.
  cluster_capacity = 5,
  group_capacity = 6,
  namespace_capacity = 7,
  config_size_limit = 8,
  /// A tenant of Conflux (the config release API) has reached a storage limit.
  tenant_quota = 9,
  /// A Conflux tenant has used up its requests for this minute.
  tenant_rate_limit = 10,
  /// An outgoing request was not sent, for one of these two causes.
  connection_refused = 11,
  certificate_rejected = 12,
  /// These are used only within musterctl.
  outcome_unknown = 13,
  no_password = 14,
  wrong_credentials = 15,
  config_not_found = 16,
  config_version_not_found = 17,
  /// A config policy refuses the write. The message says why.
  policy_violation = 18,
  /// Nothing was written. The proposer must validate the outcome's documents
  /// and repeat the command (model/policy/README.md).
  validation_required = 19,
};

} // namespace muster
