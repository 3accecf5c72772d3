#include "protocols/apis/bridge/sync/import_store.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "actors/api/node.hpp"
#include "actors/core/catalog/mapping.hpp"
#include "actors/core/catalog/names.hpp"
#include "actors/core/model/bridge/domain.hpp"
#include "actors/core/model/naming/tables.hpp"
#include "actors/core/model/sync/domain.hpp"
#include "protocols/apis/bridge/rules/catalog_form.hpp"
#include "protocols/frontend/store/instance_calls.hpp"
#include "protocols/frontend/store/naming_command.hpp"
#include "protocols/frontend/store/synced_entries.hpp"

namespace muster::bridge {

namespace {
namespace importing {

constexpr int erased_services_max = 200; ///< in one command
/// No plan has this digest, so the next one writes the service.
constexpr std::uint64_t unknown_digest = 1;

std::shared_ptr<const catalog::service> stored_service(const api::node& node,
                                                       const service_key& key) {
  const auto snapshot = node.catalog();
  return snapshot ? snapshot->find_service(catalog::name_in_catalog(key.view()))
                  : nullptr;
}

bool is_copy_of(const catalog::instance& stored, const std::string& source) {
  const auto& meta = stored.what->meta();
  const auto mark = meta.find(std::string(import_mark_key));
  return mark != meta.end() && mark->second == source;
}

/// The sync domain has what Nacos clients see of a registration.
instance as_synced(const service_key& key, instance copy) {
  if (!copy.metadata.contains(catalog_form::node_key))
    return copy;
  const bool warns = catalog::has_warning(copy);
  copy.metadata = catalog::metadata_of(
      catalog_form::registration_of(key.service, copy).services(0));
  if (warns)
    copy.metadata.set(catalog::status_key, catalog::warning_status);
  return copy;
}

void add_synced(pb::SyncChange& change, const service_key& key,
                std::uint64_t digest, const instance_list& copies) {
  auto& service = *change.add_instances();
  service.set_object(key.space + '/' + key.group + "@@" + key.service);
  service.set_digest(digest);
  common::set_key(*service.mutable_service(), key);
  std::set<address> added;
  for (const auto& copy : copies) {
    if (!added.insert({std::string(copy.ip), copy.port}).second)
      continue;
    pb::InstanceRecord record;
    common::fill_record(record, as_synced(key, copy));
    auto& stored = *service.add_instances();
    stored.set_ip(record.ip());
    stored.set_port(record.port());
    stored.set_record(to_bytes(record));
  }
}

void add_to_catalog(wire::Change& change, const service_key& key,
                    const instance_list& copies) {
  auto& service = *change.mutable_catalog_copies()->add_services();
  service.set_name(catalog::name_in_catalog(key.view()));
  for (const auto& copy : copies) {
    auto registration = catalog_form::registration_of(service.name(), copy);
    registration.mutable_checks(0)->set_name("State in Consul");
    service.add_registrations(to_bytes(registration));
  }
}

template <class Override>
void name_override(Override& command, const service_key& key,
                   const instance& original) {
  common::set_key(*command.mutable_key(), key);
  command.set_ip(std::string(original.ip));
  command.set_port(original.port);
  command.set_cluster(std::string(original.cluster));
}

} // namespace importing
} // namespace

instance_map local_originals(const api::node& node, const wire::Bridge& bridge,
                             const service_key& key) {
  const auto view = common::view_of(node, key.view());
  if (bridge.system() != wire::CONSUL)
    return view ? originals_in(*view) : instance_map();
  return catalog_form::originals_in(view.get(),
                                    importing::stored_service(node, key).get(),
                                    catalog::name_in_catalog(key.view()));
}

bool import_store::uses_catalog() const {
  return bridge_.system() == wire::CONSUL && context_.has_faithful_commands();
}

local_service import_store::observe(const service_key& key) const {
  const auto& node = context_.node();
  local_service local{.originals = local_originals(node, bridge_, key)};
  const auto source = source_of(bridge_.id());
  if (const auto stored = importing::stored_service(node, key); uses_catalog())
    local.stored_copies =
        stored ? static_cast<std::size_t>(std::ranges::count_if(
            stored->instances,
            [&source](const catalog::instance& listed) {
              return importing::is_copy_of(listed, source);
            }))
               : 0;
  const auto view = common::view_of(node, key.view());
  if (!view)
    return local;
  local.is_loading = view->version == 0;
  for (const auto& host : view->hosts) {
    const auto& [shown, registered] = std::tie(*host->shown, *host->registered);
    if (host->keep_seconds != 0)
      local.kept_offline.insert({shown.ip, shown.port});
    if (is_drained(*host))
      local.drained.emplace(address_of(shown), shown);
    else if (shown.enabled == registered.enabled
             && shown.weight == registered.weight)
      continue;
    else if (registered.metadata.get(import_mark_key) == source)
      local.edited.insert(address_of(shown));
    else if (!is_copy(registered))
      local.edited_originals.insert(address_of(shown));
  }
  return local;
}

service_listing import_store::copies_in_catalog() const {
  service_listing found;
  const auto snapshot = context_.node().catalog();
  if (bridge_.system() != wire::CONSUL || !snapshot)
    return found;
  const auto source = source_of(bridge_.id());
  snapshot->services().compare_with(
      {}, [&](const catalog::service* /*was*/, const catalog::service* is) {
        for (const auto& stored : is->instances)
          if (importing::is_copy_of(stored, source))
            found[key_in_catalog(stored.what->name())].push_back(
                catalog_form::instance_of(stored));
      });
  return found;
}

async<void> import_store::load(const records& stored, reconciler& core) {
  const auto entries = co_await stored.imports(bridge_);
  MUSTER_CO_TRY(entries);
  const auto source = source_of(bridge_.id());
  for (const auto& entry : *entries) {
    const auto key = model::to_service_key(entry.service());
    const auto view = common::view_of(context_.node(), key.view());
    if (!view || view->version == 0)
      co_return fail(errc::unavailable, text_of(key) + " is still loading");
    // The view lacks only copies that are hidden by an original.
    instance_list copies;
    for (const auto& host : view->hosts)
      if (host->is_synced()
          && host->registered->metadata.get(import_mark_key) == source)
        copies.push_back(*host->registered);
    core.load_imports(key, copies, entry.digest());
    synced_.insert(key);
  }
  for (const auto& [key, copies] : copies_in_catalog())
    core.load_imports(key, copies, importing::unknown_digest);
  co_return result<void>();
}

async<void> import_store::write_copies(const records& stored,
                                       const std::vector<import_step>& steps) {
  auto rows = change_of(bridge_);
  pb::SyncChange synced;
  synced.set_source(source_of(bridge_.id()));
  const bool writes_rows = uses_catalog();
  for (const auto& step : steps) {
    if (!step.copies)
      continue;
    if (writes_rows)
      importing::add_to_catalog(rows, step.service, *step.copies);
    else
      synced_.insert(step.service);
    if (synced_.contains(step.service))
      importing::add_synced(synced, step.service, step.digest,
                            writes_rows ? instance_list() : *step.copies);
  }
  if (rows.has_catalog_copies())
    MUSTER_CO_TRY(co_await stored.write(rows));
  if (const auto target = stored.partition(); !synced.instances().empty())
    MUSTER_CO_TRY(co_await target.write<model::sync_domain>(synced));
  for (const auto& step : steps)
    if (step.copies && (writes_rows || step.copies->empty()))
      synced_.erase(step.service);
  co_return result<void>();
}

/// An override outlasts its instance, so it is in place when the client moves.
async<void> import_store::write_overrides(const records& stored,
                                          const import_step& step) const {
  std::vector<pb::Command> commands;
  for (const auto& original : step.to_disable) {
    auto& put = *commands.emplace_back().mutable_override_put();
    importing::name_override(put, step.service, original);
    put.set_metadata(pb::OverridePut::MERGE);
    put.mutable_record()->set_enabled(false);
    (*put.mutable_record()->mutable_metadata())[std::string(drain_mark_key)] =
        source_of(bridge_.id());
  }
  for (const auto& original : step.to_enable)
    importing::name_override(*commands.emplace_back().mutable_override_remove(),
                             step.service, original);
  const auto target = stored.partition();
  for (const auto& command : commands)
    MUSTER_CO_TRY(co_await target.write(command));
  co_return result<void>();
}

async<void> import_store::erase(const records& stored) const {
  auto& node = context_.node();
  const auto source = source_of(bridge_.id());
  // An override whose instance is gone lapses by itself.
  std::vector<import_step> overrides;
  for (const auto& space : service_namespaces(bridge_))
    for (const auto& slot : node.services().in_space(space))
      for (const auto view = slot->view(); const auto& host : view->hosts)
        if (host->shown->metadata.get(drain_mark_key) == source
            && host->keep_seconds == 0)
          overrides.push_back(
              {.service = slot->key(), .to_enable = {*host->shown}});
  MUSTER_CO_TRY(co_await frontend::remove_synced_entries(node, source, false));
  auto copies = copies_in_catalog();
  while (!copies.empty()) {
    auto rows = change_of(bridge_);
    while (!copies.empty()
           && rows.catalog_copies().services_size()
                  < importing::erased_services_max)
      importing::add_to_catalog(rows, copies.extract(copies.begin()).key(), {});
    MUSTER_CO_TRY(co_await stored.write(rows));
  }
  for (const auto& step : overrides)
    MUSTER_CO_TRY(co_await write_overrides(stored, step));
  co_return result<void>();
}

} // namespace muster::bridge
