#pragma once

#include <memory>

#include "protocols/frontend/jobs/job.hpp"
#include "protocols/frontend/routing/route.hpp"

namespace muster::common {
class metrics_registry;
} // namespace muster::common

namespace muster::raft {
class state_store;
} // namespace muster::raft

/// Keeps a restored or recovered cluster from writing to other systems until an
/// operator resumes them.
namespace muster::admin {

/// Makes the job host follow the stored suspension, and warns of it. Call it
/// before any integration starts, and release the result before the pool stops.
std::shared_ptr<const void>
follow_suspension(frontend::job_context context, raft::state_store& tables,
                  common::metrics_registry& metrics);

/// The route that resumes integrations.
common::product resume_product();

} // namespace muster::admin
