#pragma once

#include <utility>
#include <variant>

#include "actors/api/actors.hpp"
#include "actors/runtime/base/reply.hpp"
#include "actors/runtime/catalog/catalog_manager.hpp"
#include "actors/runtime/node/context.hpp"

namespace muster::runtime {

/// The response to a service registry write, held until readers see the change.
struct deferred_response {
  reply to;
  std::variant<api::done, api::beat_answer, model::outcome> value;
  /// A client's change must also be visible in Consul's API and in DNS.
  bool awaits_catalog = true;

  void deliver() {
    std::visit([this](auto& each) { to.deliver(std::move(each)); }, value);
  }
};

/// Call this after the service has published and announced its view. Readers of
/// the catalog wait for its actor, so that writers do not have to.
inline void deliver_when_visible(const node_context& node,
                                 const service_key& key,
                                 deferred_response owed) {
  if (owed.awaits_catalog && has_catalog(node, key.space))
    node.catalog_progress(api::catalog_input::instances).raise();
  owed.deliver();
}

} // namespace muster::runtime
