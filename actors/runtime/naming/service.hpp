#pragma once

#include <memory>

#include <caf/fwd.hpp>

#include "actors/api/service_directory.hpp"
#include "actors/core/catalog/table_snapshot.hpp"
#include "actors/runtime/naming/namespace.hpp"
#include "actors/runtime/node/context.hpp"

namespace muster::runtime {

/// The dependencies of a service's actor.
struct service_dependencies {
  node_context& node;
  std::shared_ptr<api::service_slot> slot;
  namespace_actor parent;
};

/// The owner of one service and its slot; takes over from `slot->view()`. Put
/// its handle into the slot before anybody else runs, so that no event passes
/// it by. It loads what is stored, tells its parent `service_up`, and then
/// serves; requests that come earlier wait. The caller monitors it.
api::service_actor spawn_service(caf::actor_system& system,
                                 service_dependencies deps);

/// What partition 0 said, in the core's form.
naming::stored_service to_stored(const api::service_state& state);
naming::stored_change to_stored(const model::service_delta& delta);

/// For a retired service that learns of a change, which no reader would see.
void open_successor(const node_context& node, const service_key& key);

/// Gives the core what has changed in the catalog's service of its name. `seen`
/// is that service as of the last call, or null.
void follow_catalog(node_context& node,
                    std::shared_ptr<const catalog::service>& seen,
                    naming::service_core& core);

std::shared_ptr<const pb::Command>
override_removal(const service_key& key, const naming::instance_place& place,
                 wall_time now);
std::shared_ptr<const pb::Command> service_removal(const service_key& key,
                                                   wall_time now);

} // namespace muster::runtime
