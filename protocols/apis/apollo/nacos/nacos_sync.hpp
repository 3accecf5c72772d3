#pragma once

#include <memory>
#include <string>

#include "protocols/apis/apollo/context.hpp"
#include "protocols/base/metrics/metrics.hpp"
#include "protocols/frontend/jobs/job.hpp"

/// On the leader, copies Apollo releases to Nacos configs and creates releases
/// from linked Nacos configs. It reads no table while nothing changes.
namespace muster::apollo {

/// `mirror_space` is the configured namespace; empty disables the mirror.
result<std::shared_ptr<nacos_sync>>
start_nacos_sync(frontend::job_context context, const api_context& shared,
                 const std::string& mirror_space,
                 common::metrics_registry& metrics);

/// Call it before the pool stops.
void stop_nacos_sync(nacos_sync& which);

} // namespace muster::apollo
