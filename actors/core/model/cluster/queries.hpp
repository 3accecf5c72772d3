#pragma once

#include <optional>

#include "actors/core/model/state_view.hpp"
#include "muster/record.pb.h"

/// Cluster membership queries. They depend only on the reader's state and throw
/// only `state_error`.
namespace muster::model {

/// Returns the membership record, or nullopt before any member has entered.
std::optional<pb::MembershipRecord> membership(const state_reader& state);

} // namespace muster::model
