#pragma once

#include <vector>

#include "actors/core/model/apollo/editing.hpp"
#include "actors/core/model/apollo/items.hpp"

/// What questions about a change share with the change itself.
namespace muster::model::apollo {

result<void> check_sync(const ap::items::Sync& sync);

/// The items of a sync for one target: keys that are there keep their types.
std::vector<ap::Item> synced_into(const state_reader& state,
                                  const ap::Namespace& target,
                                  const ap::items::Sync& sync);

/// The refusal that the import would meet now. Changes nothing.
result<void> try_import(const state_reader& state,
                        const ap::items::Read::Trial& trial);

/// Apollo's words for it.
error item_not_found(const ap::Place& place, const std::string& key);

} // namespace muster::model::apollo
