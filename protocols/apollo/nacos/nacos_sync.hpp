#pragma once

#include <memory>
#include <string>

#include "protocols/apollo/context.hpp"
#include "protocols/frontend/jobs/job.hpp"

/// While this node is the leader, mirrors releases to Nacos configs and creates
/// releases from linked configs. It reads no table while nothing changes.
namespace muster::apollo {

/// `mirror_space` is the configured namespace; empty disables the mirror.
result<std::shared_ptr<keeper>> start_keeper(frontend::job_context context,
                                             const door& shared,
                                             const std::string& mirror_space);

/// Call it before the pool stops.
void stop_keeper(keeper& which);

} // namespace muster::apollo
