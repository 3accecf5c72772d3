#pragma once

#include <string>
#include <string_view>

#include "actors/core/model/apply_step.hpp"
#include "muster/catalog.pb.h"

/// Sessions: they hold locks for as long as their host and checks are well.
namespace muster::model::catalog {

/// `failed_precondition`: its host or a check is not known, or one is critical.
applied create_session(const apply_step& step, const pb::SessionCreate& what);

/// `existed` false: there is no such session.
applied renew_session(const apply_step& step, const pb::SessionRenew& what);

/// Frees its keys. `existed` false: there is no such session, or it was
/// renewed.
applied end_session(const apply_step& step, const pb::SessionEnd& what);

/// All that need the check, or the host if `check` is empty.
void end_sessions_with(const apply_step& step, std::string_view host,
                       std::string_view check);

} // namespace muster::model::catalog
