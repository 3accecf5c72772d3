#pragma once

#include <optional>

#include "protocols/apis/consul/v1/services/records.hpp"

/// Service and check definitions in the format of the agent API.
namespace muster::consul::v1 {

/// The limit on a check's output, unless its definition sets another.
inline constexpr std::uint32_t output_bytes_default = 4'096;

/// Adds the body's service with its checks, and then its sidecar, and settles
/// which host they are on. If it chooses the sidecar's port, the result says
/// where to change it if another registration takes it first.
std::optional<sidecar_port> read_service_definition(const call& c,
                                                    pb::Registration& into);

pb::CheckRecord read_check_definition(const call& c);

/// An alias check reveals its target's state, so it needs read permission.
void authorize_alias(const call& c, const pb::Probe& probe);

} // namespace muster::consul::v1
