#pragma once

#include <string>

#include "actors/core/naming/check_schedule.hpp"
#include "protocols/outbound/probes/probe.hpp"
#include "protocols/outbound/probing/name_cache.hpp"
#include "protocols/outbound/probing/networks.hpp"

/// Health checks of persistent service instances: builds the probe request, and
/// converts its report to Nacos' result. No I/O.
namespace muster::nacos::checks {

struct verdict {
  naming::probe_result what = naming::probe_result::not_run;
  naming::probe_cause why = {};
};

/// False if it is certain without a lookup that the host may not be probed.
bool may_reach(const probing::networks& allowed, const std::string& host);

/// `allowed` and `names` must outlive the probe, and it must run on the thread
/// that owns `names`.
outbound::probes::request request_of(const naming::check_target& target,
                                     const probing::networks& allowed,
                                     probing::name_cache& names);

verdict verdict_of(const naming::health_checker& checker,
                   const outbound::probes::report& got);

} // namespace muster::nacos::checks
