#pragma once

#include <cstdint>
#include <span>

#include "actors/core/federation/entries.hpp"
#include "muster/query.pb.h"

namespace muster::federation {

/// Brings the snapshot of another datacenter's Consul catalog up to date with
/// stored copies of its services. `newest` is the index for removals. Returns
/// the changed rows of the index table. Pure, any thread.
pb::Rows update_catalog(catalog::table_snapshot& snapshot,
                        std::span<const wire::CatalogCopy> services,
                        std::uint64_t newest);

} // namespace muster::federation
