#include "actors/runtime/node/context.hpp"

#include <memory>
#include <string>
#include <variant>
#include <vector>

#include <caf/send.hpp>

#include "actors/api/memory_rows.hpp"
#include "actors/core/model/naming/delta.hpp"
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
  if (node.watches == nullptr)
    return;
  node.watches->publish_if_watched(
      event.partition, api::memory_rows::config_group_table,
      [&change] { return api::memory_rows::config_row(change.key); });
  node.watches->publish_if_watched(
      event.partition, api::memory_rows::config_key_table,
      [&change] { return api::memory_rows::config_key_row(change.key); });
}

/// One row of the instance table for each address that has changed, keyed
/// without its cluster. If those are not known, or the definition has changed,
/// the service's own row.
std::vector<model::row_changed>
changed_rows_of(const model::service_changed& change) {
  const auto service = model::key_of(change.key);
  if (!change.delta || change.delta->definition)
    return {{table_id::service, service, change.removed}};
  std::vector<model::row_changed> out;
  for (const auto& [ip, port, instances] : change.delta->endpoints) {
    auto& row = out.emplace_back();
    row.table = table_id::instance;
    row.key = model::endpoint_prefix(service, ip, port);
    row.removed = instances.empty();
    if (!row.removed)
      row.record = std::make_shared<const std::string>(
          instances.back().SerializeAsString());
  }
  return out;
}

void notify_service_watchers(node_context& node, const model::event& event,
                             const model::service_changed& change) {
  if (node.watches == nullptr)
    return;
  for (const auto& row : changed_rows_of(change))
    node.watches->publish({event.partition, event.index, row}, row);
}

void route(node_context& node, const model::event& event,
           const model::service_changed& change) {
  notify_service_watchers(node, event, change);
  const auto slot = node.services.find(change.key.view());
  // The service was created through another node, and this one must serve it.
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
  for (const auto& to : node.owners.row_subscribers(change.table))
    caf::anon_send(to, event);
  if (event.partition == meta_partition)
    node.catalog_progress(api::catalog_input::rows).raise();
  if (node.watches != nullptr)
    node.watches->publish(event, change);
}

} // namespace

void route_event(node_context& node, const model::event& event) {
  std::visit([&](const auto& what) { route(node, event, what); }, event.what);
}

void notify_row_subscribers(node_context& node, partition_id partition) {
  for (const auto& [table, table_actor] : node.owners.row_subscribers())
    caf::anon_send(
        table_actor,
        model::event{partition, {}, model::row_changed{table, {}, false}});
  node.catalog_progress(api::catalog_input::rows).raise();
  if (node.watches != nullptr)
    node.watches->publish_unknown(partition);
}

} // namespace muster::runtime
