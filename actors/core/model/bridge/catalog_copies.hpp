#pragma once

#include <string>
#include <string_view>

#include "actors/core/model/apply_step.hpp"
#include "muster/bridge.pb.h"

/// Stores the copies of another Consul's services as rows of the catalog, so
/// that they keep their IDs, nodes and addresses.
namespace muster::model::bridged {

/// A copy has this metadata key, with the value `bridge/ID`.
inline constexpr std::string_view source_key = "muster.source";
/// Followed by its service's ID, this is the ID of a copy's only check.
inline constexpr std::string_view copy_check_prefix = "bridge:";

/// Replaces the bridge's copies of each service. It never changes what others
/// have registered: a copy whose place is taken goes to a node of another name.
applied replace_copies(const apply_step& step, const std::string& bridge_id,
                       const pb::bridge::Change::CatalogCopies& change);

} // namespace muster::model::bridged
