#pragma once

#include "actors/core/model/snapshot.hpp"
#include "actors/core/watch/change_feed.hpp"
#include "muster/query.pb.h"

/// Converts the results of remote reads to and from `pb::Answer`. Received data
/// is taken exactly as the other node read it.
namespace muster::runtime {

/// Null means that the config does not exist.
void to_wire(const config_snapshot_ptr& in, pb::ConfigVersions& out);
config_snapshot_ptr from_wire(const config_key& key, pb::ConfigVersions in);

void to_wire(const watch::fed_change& in, pb::FedChange& out);
watch::fed_change from_wire(const pb::FedChange& in);

} // namespace muster::runtime
