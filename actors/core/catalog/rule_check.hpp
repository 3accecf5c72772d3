#pragma once

#include <expected>

#include "actors/core/catalog/table_snapshot.hpp"
#include "actors/core/model/consul/rules.hpp"

/// Validates a Consul API write against a catalog snapshot. Pure, any thread.
namespace muster::catalog {

/// Returns the violated rule, or else the change that the write would make.
std::expected<pb::CatalogChange, model::consul::violation>
check_rules(const table_snapshot& in, const pb::ConsulWrite& write);

/// Whether the stored indexes (model/catalog/lookups.hpp) should be built now.
/// A small catalog is cheap to scan, and the first write that needs the indexes
/// builds them at once.
bool is_worth_indexing(const table_snapshot& in);

} // namespace muster::catalog
