#pragma once

#include <vector>

#include "actors/core/model/apollo/editing.hpp"
#include "actors/core/model/apollo/items.hpp"

/// Shared by writes to Apollo config items and the queries that preview them.
namespace muster::model::apollo {

result<void> check_sync(const ap::items::Sync& sync);

/// Returns the items of a sync for one target. Existing keys keep their types.
std::vector<ap::Item> synced_into(const state_reader& state,
                                  const ap::Namespace& target,
                                  const ap::items::Sync& sync);

/// Returns the error that the import would cause now. Changes nothing.
result<void> try_import(const state_reader& state,
                        const ap::items::Read::Trial& trial);

/// Uses Apollo's error text.
error item_not_found(const ap::Place& place, const std::string& key);

} // namespace muster::model::apollo
