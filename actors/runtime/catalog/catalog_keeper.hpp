#pragma once

#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/fwd.hpp>

#include "actors/api/catalog.hpp"

namespace muster::runtime {

struct node_context;

/// Reads the tables of hosts, sessions and keys, keeps `node.catalog` as they
/// are from then on, tells who watches, and ends sessions that nobody renews.
/// What a predecessor left there stays until they are read. The caller monitors
/// it and starts it anew.
api::catalog_keeper_actor spawn_catalog_keeper(caf::actor_system& system,
                                               node_context& node);

/// By a service: it has published a view.
void tell_catalog(const node_context& node, const service_key& key,
                  const trace_context& cause = {});
/// By a service that has retired: its successor has to read the catalog.
void tell_catalog_anew(const node_context& node, const service_key& key);

/// A request to the catalog's actor. It responds with `api::done` when the
/// merged catalog contains all views that were reported before.
struct merge_views {};

/// As `api::node::catalog_of`. Any thread.
api::catalog_ptr catalog_of(const node_context& node, std::string_view space);

} // namespace muster::runtime

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::merge_views)
