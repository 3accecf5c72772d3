#pragma once

#include <memory>

#include "protocols/frontend/jobs/job.hpp"

namespace muster::nacos::ai {

/// Finishes interrupted multi-step writes of MCP servers, AI agents, prompts
/// and skills. The job runs on the leader of partition 0, once all members are
/// upgraded. Destroy it before the pool stops.
std::unique_ptr<frontend::job>
start_pending_writes(frontend::job_context context);

} // namespace muster::nacos::ai
