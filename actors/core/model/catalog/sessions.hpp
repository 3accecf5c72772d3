#pragma once

#include <string_view>

#include "actors/core/model/apply_step.hpp"
#include "muster/catalog.pb.h"

/// Consul sessions, which hold locks while their host and checks are healthy.
namespace muster::model::catalog {

/// Fails with `failed_precondition` if the host or a check is unknown, or a
/// check is critical.
applied create_session(const apply_step& step,
                       const pb::SessionCreate& command);

/// `existed` is false if the session does not exist.
applied renew_session(const apply_step& step, const pb::SessionRenew& command);

/// Frees the session's keys. `existed` is false if the session does not exist
/// or has been renewed.
applied end_session(const apply_step& step, const pb::SessionEnd& command);

/// Ends the sessions that need the check, or the host if `check` is empty.
void end_sessions_with(const apply_step& step, std::string_view host,
                       std::string_view check);

} // namespace muster::model::catalog
