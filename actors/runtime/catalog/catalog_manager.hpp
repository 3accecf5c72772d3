#pragma once

#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/fwd.hpp>

#include "actors/api/catalog.hpp"
#include "actors/runtime/base/deferred.hpp"

/// The actor that maintains the in-memory copy of the Consul catalog.
namespace muster::runtime {

struct node_context;

/// Starts the actor that loads the tables of hosts, sessions and keys, keeps
/// `node.catalog` up to date, notifies watchers and ends expired sessions. A
/// predecessor's catalog stays in place until the tables are loaded. The caller
/// monitors and restarts the actor.
api::catalog_manager_actor spawn_catalog_manager(caf::actor_system& system,
                                                 node_context& node);

/// A service calls this after it has published a view. It keeps
/// `notified_round`, because one notice covers all views until the next merge.
void notify_catalog(const node_context& node, const service_key& key,
                    const trace_context& cause, std::uint64_t& notified_round);

/// Whether the catalog lists the instances of this namespace's services.
bool has_catalog(const node_context& node, std::string_view space);

/// Tells a service to read its instances in the catalog. The service keeps
/// `until_shown` until it has published them.
struct catalog_changed {
  trace_context cause;
  deferred_ptr until_shown;
};

/// Implements `api::node::catalog_of`. It can be called from any thread.
api::merged_catalog_ptr catalog_of(const node_context& node,
                                   std::string_view space);

} // namespace muster::runtime

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::catalog_changed)
