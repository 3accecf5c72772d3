#pragma once

#include <utility>

#include "actors/api/actors.hpp"
#include "actors/core/model/naming/queries.hpp"
#include "actors/core/model/sync/tables.hpp"

namespace muster::runtime {

/// Reads all that the tables, which are applied up to `index`, have of a
/// service.
inline api::service_state service_of(const state_reader& state,
                                     const service_key& key, log_index index) {
  api::service_state found;
  found.index = index;
  found.record = model::service(state, key);
  found.instances = model::instances(state, key);
  found.synced = model::synced_instances(state, key);
  for (auto& stored : model::overrides(state, key))
    found.overrides.push_back({std::move(stored.ip), stored.port,
                               std::move(stored.cluster),
                               std::move(stored.values)});
  return found;
}

} // namespace muster::runtime
