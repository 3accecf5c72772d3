#pragma once

#include <chrono>
#include <memory>

#include "protocols/frontend/jobs/job.hpp"

namespace muster::common {
class metrics_registry;
} // namespace muster::common

namespace muster::admin {

/// Starts the job that deletes the rows which have been orphans for
/// `retention`. Releasing the result stops it.
std::shared_ptr<const void>
start_orphan_cleanup(frontend::job_context context,
                     std::chrono::seconds retention,
                     common::metrics_registry& metrics);

} // namespace muster::admin
