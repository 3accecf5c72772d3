#pragma once

#include <memory>

#include <caf/fwd.hpp>

#include "actors/api/service_directory.hpp"
#include "actors/core/catalog/table_snapshot.hpp"
#include "actors/runtime/naming/namespace.hpp"
#include "actors/runtime/node/context.hpp"

/// Starts the actor that manages one registered service and its instances.
namespace muster::runtime {

struct service_dependencies {
  node_context& node;
  std::shared_ptr<api::service_slot> slot;
  namespace_actor parent;
};

/// The actor owns the slot and resumes from `slot->view()`. Store its handle in
/// the slot before any other actor runs, so that it misses no event. It loads
/// the stored data, sends `service_up` to its parent, and then serves; earlier
/// requests wait. The caller monitors it.
api::service_actor spawn_service(caf::actor_system& system,
                                 service_dependencies deps);

/// Converts stored service data to the types of `naming::service_core`.
naming::stored_service to_stored(const api::service_state& state);
naming::stored_change to_stored(const model::service_delta& delta);

/// For a retired service that learns of a change, which no reader would see.
void open_successor(const node_context& node, const service_key& key);

/// Applies to `core` the changes of the Consul catalog's service with the same
/// name. `seen` is that service as of the last call, or null.
void follow_catalog(node_context& node,
                    std::shared_ptr<const catalog::service>& seen,
                    naming::service_core& core);

std::shared_ptr<const pb::Command>
override_removal(const service_key& key, const naming::instance_place& place,
                 wall_time now);
std::shared_ptr<const pb::Command> service_removal(const service_key& key,
                                                   wall_time now);

} // namespace muster::runtime
