#pragma once

#include "actors/core/base/result.hpp"
#include "bridge/api.pb.h"

/// Finds why removing a bridge would strand a client or lose data.
namespace muster::bridge {

/// Lists the reasons in a status that is otherwise complete.
void add_blockers(pb::bridge::BridgeStatus& status);

/// Fails with the reasons, and with the one flag that overrides all of them.
result<void> check_removal(const pb::bridge::BridgeStatus& status,
                           bool have_consumers_moved);

} // namespace muster::bridge
