#pragma once

#include <optional>
#include <string>

#include "actors/core/base/result.hpp"
#include "protocols/apis/consul/checks/finding.hpp"
#include "protocols/outbound/probes/probe.hpp"
#include "protocols/outbound/probing/name_cache.hpp"
#include "protocols/outbound/probing/networks.hpp"

namespace muster::consul::checks {

/// Builds the network probe for a health check. `allowed` and `names` must
/// outlive it, and it must run on the thread that owns `names`. Fails with the
/// check's output if the check cannot be run as it is defined.
result<outbound::probes::request> request_of(const pb::CheckRecord& check,
                                             std::string host_address,
                                             const probing::networks& allowed,
                                             probing::name_cache& names);

/// The status and output that Consul gives for a report. Nothing if the report
/// says nothing about the target.
std::optional<finding> finding_of(const pb::CheckRecord& check,
                                  const outbound::probes::report& got);

} // namespace muster::consul::checks
