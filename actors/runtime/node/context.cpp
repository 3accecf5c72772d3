#include "actors/runtime/node/context.hpp"

#include <variant>

#include <caf/send.hpp>

#include "actors/core/model/naming/tables.hpp"
#include "actors/runtime/watch/row_hub.hpp"

namespace muster::runtime {

namespace {

void route(node_context& node, const model::event& event,
           const model::config_changed& change) {
  if (change.content_changed)
    if (const auto to = node.owners.group(change.key.space, change.key.group))
      caf::anon_send(to, event);
  if (change.created || change.removed)
    if (const auto to = node.owners.space(change.key.space))
      caf::anon_send(to, event);
}

/// Watchers of the service table get the key of a service whenever its
/// definition, instances or overrides change.
void notify_service_subscribers(node_context& node, const model::event& event,
                                const model::service_changed& change) {
  if (node.watches == nullptr)
    return;
  const model::row_changed row{table_id::service, model::key_of(change.key),
                               change.removed};
  node.watches->publish({event.partition, event.index, row}, row);
}

void route(node_context& node, const model::event& event,
           const model::service_changed& change) {
  notify_service_subscribers(node, event, change);
  const auto slot = node.services.find(change.key.view());
  // Made through another node: this one has to show it, too.
  if (!slot) {
    if (const auto spaces = node.namespaces(); spaces && !change.removed)
      caf::anon_send(spaces, api::open_service{{}, change.key});
    return;
  }
  if (const auto to = slot->actor())
    caf::anon_send(to, event);
}

void route(node_context& node, const model::event& event,
           const model::row_changed& change) {
  for (const auto& to : node.owners.keepers(change.table))
    caf::anon_send(to, event);
  if (node.watches != nullptr)
    node.watches->publish(event, change);
}

} // namespace

void route_event(node_context& node, const model::event& event) {
  std::visit([&](const auto& what) { route(node, event, what); }, event.what);
}

void tell_keepers(node_context& node, partition_id partition) {
  for (const auto& [table, keeper] : node.owners.keepers())
    caf::anon_send(
        keeper,
        model::event{partition, {}, model::row_changed{table, {}, false}});
  if (node.watches != nullptr)
    node.watches->publish_unknown(partition);
}

} // namespace muster::runtime
