#pragma once

#include <cstddef>
#include <vector>

#include "muster/change.pb.h"
#include "protocols/base/text/json_out.hpp"

/// The JSON form of a change request. Pure; any thread.
namespace muster::changes {

/// These add members to an open object.
void add_change(common::json_out& out, const pb::changes::Change& row);
void add_history(common::json_out& out, const pb::changes::Change& row);
/// Discovered services can be in namespaces that a reader of the config cannot
/// see, so they need `with_services`. With the number of `listeners` at each
/// address, it estimates the stages that have not begun.
void add_rollout(common::json_out& out, const pb::changes::Change& row,
                 bool with_services,
                 const std::vector<std::size_t>& listeners = {});
void add_diff(common::json_out& out, const pb::changes::Found& found);
void add_scope(common::json_out& out, const pb::policies::Scope& scope);

} // namespace muster::changes
