#pragma once

#include "actors/node/settings/settings.hpp"

namespace muster::runtime {
class node;
} // namespace muster::runtime

namespace muster {

/// Removes the node from its cluster if `cluster.leave-on-shutdown` asks for
/// it. It blocks for up to `cluster.leave-timeout`, and logs the outcome.
void leave_if_configured(const settings& s, runtime::node& node);

} // namespace muster
