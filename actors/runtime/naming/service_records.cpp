#include "actors/runtime/naming/service.hpp"

#include <utility>

#include <caf/send.hpp>

#include "actors/core/catalog/mapping.hpp"
#include "actors/core/catalog/names.hpp"
#include "actors/core/model/naming/delta.hpp"
#include "actors/core/model/sync/tables.hpp"

namespace muster::runtime {

namespace {

using naming::metadata_map;

naming::service_definition to_definition(const pb::ServiceRecord& record) {
  naming::service_definition out;
  out.by_hand = record.by_hand();
  out.ephemeral = record.ephemeral();
  out.protect_threshold = record.protect_threshold();
  out.metadata = metadata_map::copy_of(record.metadata());
  out.selector = record.selector();
  for (const auto& [name, cluster] : record.clusters())
    out.clusters[name] = {.health_checker = cluster.health_checker(),
                          .check_port = cluster.check_port(),
                          .use_instance_port = cluster.use_instance_port(),
                          .metadata =
                              metadata_map::copy_of(cluster.metadata())};
  return out;
}

naming::instance_ptr to_instance(const pb::InstanceRecord& record,
                                 bool ephemeral = false) {
  auto out = std::make_shared<naming::instance>();
  out->ip = record.ip();
  out->port = static_cast<std::uint16_t>(record.port());
  out->weight = record.weight();
  out->healthy = record.healthy();
  out->enabled = record.enabled();
  out->has_drained = record.has_drained();
  out->ephemeral = ephemeral;
  out->cluster = intern(record.cluster());
  out->custom_id = record.instance_id();
  out->metadata = metadata_map::copy_of(record.metadata());
  out->app = intern(record.app());
  return out;
}

/// Like an instance from the catalog, it is shown as ephemeral.
naming::catalog_instance to_synced(const std::string& key,
                                   const pb::InstanceRecord& record) {
  return {model::owner_of_synced(key), to_instance(record, true), {}, true};
}

naming::instance_override to_override(const pb::OverrideRecord& record) {
  naming::instance_override out;
  if (record.has_weight())
    out.weight = record.weight();
  if (record.has_enabled())
    out.enabled = record.enabled();
  out.keep_seconds = record.keep_seconds();
  out.metadata = metadata_map::copy_of(record.metadata());
  return out;
}

void set_service_key(pb::ServiceKey& into, const service_key& key) {
  into.set_namespace_id(key.space);
  into.set_group(key.group);
  into.set_service(key.service);
}

} // namespace

naming::stored_service to_stored(const api::service_state& state) {
  naming::stored_service out;
  if (state.record)
    out.definition = to_definition(*state.record);
  for (const auto& i : state.instances)
    out.instances.push_back(to_instance(i));
  for (const auto& o : state.overrides)
    out.overrides.emplace_back(naming::instance_place{o.ip, o.port, o.cluster},
                               to_override(o.values));
  for (const auto& [key, record] : state.synced)
    out.synced.emplace_back(key, to_synced(key, record));
  return out;
}

naming::stored_change to_stored(const model::service_delta& delta) {
  naming::stored_change out;
  if (delta.definition)
    out.definition = to_definition(*delta.definition);
  for (const auto& each : delta.endpoints) {
    auto& changed = out.endpoints.emplace_back();
    changed.ip = each.ip;
    changed.port = static_cast<std::uint16_t>(each.port);
    for (const auto& i : each.instances)
      changed.instances.push_back(to_instance(i));
  }
  for (const auto& o : delta.overrides)
    out.overrides.emplace_back(naming::instance_place{o.ip, o.port, o.cluster},
                               o.values ? std::optional(to_override(*o.values))
                                        : std::nullopt);
  for (const auto& [key, bytes] : delta.synced) {
    pb::InstanceRecord record;
    const bool exists = !bytes.empty() && record.ParseFromString(bytes);
    out.synced.emplace_back(key, exists ? std::optional(to_synced(key, record))
                                        : std::nullopt);
  }
  return out;
}

void open_successor(const node_context& node, const service_key& key) {
  if (const auto spaces = node.namespaces())
    caf::anon_send(spaces, api::open_service{{}, key});
}

void follow_catalog(node_context& node,
                    std::shared_ptr<const catalog::service>& seen,
                    naming::service_core& core) {
  const auto snapshot = node.catalog.load();
  if (!snapshot || !node.naming.services_show_catalog)
    return;
  const auto before = std::exchange(
      seen,
      snapshot->find_service(catalog::name_in_catalog(core.key().view())));
  const auto now = node.serving.now();
  core.change_catalog(catalog::changes_for(core.key(), before.get(), seen.get(),
                                           node.time.wall(), now),
                      now);
}

std::shared_ptr<const pb::Command>
override_removal(const service_key& key, const naming::instance_place& place,
                 wall_time now) {
  auto command = std::make_shared<pb::Command>();
  command->set_time_ms(to_unix_ms(now));
  auto& remove = *command->mutable_override_remove();
  set_service_key(*remove.mutable_key(), key);
  remove.set_ip(place.ip);
  remove.set_port(place.port);
  remove.set_cluster(place.cluster);
  return command;
}

std::shared_ptr<const pb::Command> service_removal(const service_key& key,
                                                   wall_time now) {
  auto command = std::make_shared<pb::Command>();
  command->set_time_ms(to_unix_ms(now));
  set_service_key(*command->mutable_service_remove()->mutable_key(), key);
  return command;
}

} // namespace muster::runtime
