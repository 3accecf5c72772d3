#pragma once

#include "tools/musterctl/cluster/cluster_client.hpp"

/// Keeps the member commands useful while a member is unfit.
namespace muster::ctl {

/// Returns `node`, unless it refuses requests and another member serves them.
node_client serving_member(const node_client& node);

/// Fills in which members are unfit, if the caller can read the status.
void add_fitness(const node_client& node, member_table& members);

} // namespace muster::ctl
