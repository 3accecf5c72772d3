#pragma once

#include <memory>

#include "protocols/frontend/jobs/job.hpp"

namespace muster::common {
class metrics_registry;
} // namespace muster::common

namespace muster::admin {

/// Starts the jobs that expire clients' distributed locks on the leader of
/// partition 0, and registers lock metrics. The jobs stop when the result is
/// destroyed, which must happen before the pool stops.
std::shared_ptr<const void> start_lock_jobs(frontend::job_context context,
                                            common::metrics_registry& metrics);

} // namespace muster::admin
