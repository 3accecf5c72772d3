#pragma once

#include "actors/core/model/apply_step.hpp"
#include "actors/core/model/policy/tables.hpp"

namespace muster::model::policies {

/// Has the jobs repeat the copies and scheduled releases that the scope's
/// previous policy may have refused. Call it in partition 0 once the new one is
/// enforced everywhere. The events that wake the jobs are added to `out`.
void retry_refused(const apply_step& step, const wire::Scope& scope,
                   applied& out);

} // namespace muster::model::policies
