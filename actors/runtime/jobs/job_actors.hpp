#pragma once

#include <caf/actor.hpp>

#include "actors/api/message_code.hpp"
#include "actors/api/node.hpp"
#include "actors/api/row_watches.hpp"
#include "actors/runtime/jobs/job_registry.hpp"

namespace muster::runtime {

/// Starts an actor for each registered background job, and restarts it with
/// backoff when it dies. The job actors end with their supervisor. The
/// arguments outlive all of them.
caf::actor spawn_job_supervisor(api::node& node, api::row_watches& watches,
                                job_registry& registry);

} // namespace muster::runtime
