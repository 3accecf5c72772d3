#pragma once

#include <functional>
#include <string>

#include <caf/event_based_actor.hpp>

#include "actors/runtime/cluster/joiner.hpp"
#include "muster/join.pb.h"

namespace muster::runtime {

/// Takes the next step in adding the node `applicant` to the cluster, and calls
/// `done` with a message for its log. `deps` must outlive `self`'s handlers.
void admit_node(caf::event_based_actor* self, const joiner_dependencies& deps,
                const pb::JoinStatus& own, const pb::JoinStatus& applicant,
                std::function<void(const std::string&)> done);

} // namespace muster::runtime
