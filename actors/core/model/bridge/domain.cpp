#include "actors/core/model/bridge/domain.hpp"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/base/ascii.hpp"
#include "actors/core/model/bridge/catalog_copies.hpp"
#include "actors/core/model/bridge/entries.hpp"
#include "actors/core/model/bridge/tables.hpp"
#include "actors/core/model/catalog/domain.hpp"
#include "actors/core/model/check.hpp"
#include "actors/core/model/followed_entries.hpp"
#include "actors/core/model/rows.hpp"
#include "actors/core/model/table.hpp"

namespace muster::model {

namespace {
namespace bridge_rows {

namespace wire = pb::bridge;

using bridge_table = table<bridge_domain::bridges, wire::Bridge>;
constexpr table_id base_table = bridge_base_table;
using conflict_table = table<table_id{224}, wire::Conflict>;
/// It is separate, so that a list of conflicts reads no contents.
using conflict_value_table = table<table_id{225}, wire::Value>;

constexpr std::size_t name_bytes_max = 32;
constexpr std::size_t page_rows_max = 2'000;
constexpr std::size_t erased_rows_max = 200;

page<wire::Bridge> all_bridges(const state_reader& state) {
  return bridge_table::read(state, {}, {}, bridge_domain::bridges_max);
}

page<wire::Conflict> conflicts_of(const state_reader& state,
                                  const std::string& id) {
  return conflict_table::read(state, key_codec::encode(id), {},
                              bridge_domain::conflicts_max);
}

void store_followed_ranges(state_writer& state) {
  std::vector<followed_range> ranges;
  for (const auto& [name, bridge] : all_bridges(state).rows) {
    if (bridge.system() == wire::NACOS || bridge.skips_configs()
        || bridge.phase() == wire::Bridge::DETACHED)
      continue;
    const auto kind = bridge.system() == wire::CONSUL ? followed_kind::key
                                                      : followed_kind::release;
    for (const auto& scope : bridge.scopes()) {
      const auto add = [&](const wire::Scope& part) {
        ranges.push_back({kind, part.name(),
                          key_codec::encode(bridge.id(), scope.name()),
                          part.writable() == wire::REMOTE ? name : ""});
      };
      add(scope);
      std::ranges::for_each(scope.parts(), add);
    }
  }
  set_followed_ranges(state, ranges);
}

/// The catalog's domain watches its tables, so a snapshot reports them once.
applied write_catalog(const apply_step& step, const wire::Change& command) {
  row_recorder rows{step.state, catalog_domain::watched_tables};
  const apply_step recorded{step.time_ms, step.partition, step.index, rows};
  auto out = command.has_write()
                 ? bridged::write_key(recorded, command.write())
                 : bridged::replace_copies(recorded, command.id(),
                                           command.catalog_copies());
  rows.emit_events(step, out);
  return out;
}

applied save(const apply_step& step, const wire::Bridge& bridge) {
  if (bridge.scopes_size() > bridge_domain::scopes_max)
    return step.refuse(errc::out_of_range,
                       "a bridge can have at most 1000 namespaces or prefixes");
  const auto existing = all_bridges(step.state).rows;
  std::size_t others = 0;
  for (const auto& [name, other] : existing) {
    if (other.id() == bridge.id())
      continue;
    if (auto valid = bridge_domain::check_coexistence(bridge, other); !valid)
      return step.refuse(std::move(valid.error()));
    ++others;
  }
  if (others == bridge_domain::bridges_max)
    return step.refuse(errc::out_of_range,
                       "a cluster can have at most 16 bridges");
  if (others == existing.size())
    step.state.put(bridged::trusted_table_id, bridge.id(), "1");
  bridge_table::put(step.state, bridge.name(), bridge);
  if (has_followed_ranges(step.state))
    store_followed_ranges(step.state);
  return step.done(0, true);
}

applied erase_some(const apply_step& step, const wire::Bridge& bridge) {
  if (bridge.phase() != wire::Bridge::DETACHED)
    return step.refuse(errc::failed_precondition, "the bridge is still in use");
  const auto prefix = key_codec::encode(bridge.id());
  const auto bases =
      read_page(step.state, base_table, prefix, {}, page_rows_max).rows;
  for (const auto& [key, digest] : bases)
    step.state.erase(base_table, key);
  const auto conflicts =
      read_page(step.state, conflict_table::id, prefix, {}, erased_rows_max)
          .rows;
  for (const auto& [key, conflict] : conflicts) {
    conflict_table::erase(step.state, key);
    conflict_value_table::erase(step.state, key);
  }
  const bool has_more = !bases.empty() || !conflicts.empty();
  if (!has_more) {
    bridge_table::erase(step.state, bridge.name());
    step.state.erase(bridged::trusted_table_id, bridge.id());
  }
  return step.done(0, has_more);
}

applied set_bases(const apply_step& step, const wire::Change& command) {
  const auto prefix = key_codec::encode(command.id(), command.bases().scope());
  for (const auto& entry : command.bases().digests())
    if (entry.digest().empty())
      step.state.erase(base_table, prefix + entry.key());
    else
      step.state.put(base_table, prefix + entry.key(), entry.digest());
  return step.done(0, true);
}

applied keep_conflict(const apply_step& step, const wire::Change& command) {
  auto conflict = command.keep();
  const auto key = key_codec::encode(command.id(), conflict.id());
  if (conflict_table::get(step.state, key))
    return step.done(0, true);
  if (conflicts_of(step.state, command.id()).rows.size()
      == bridge_domain::conflicts_max)
    return step.refuse(errc::out_of_range,
                       "the bridge has 1000 conflicts; apply or discard them");
  conflict_value_table::put(step.state, key, conflict.value());
  conflict.clear_value();
  conflict.set_time_ms(step.time_ms);
  conflict_table::put(step.state, key, conflict);
  return step.done(0, false);
}

applied discard_conflict(const apply_step& step, const wire::Change& command) {
  const auto key = key_codec::encode(command.id(), command.discard());
  conflict_table::erase(step.state, key);
  conflict_value_table::erase(step.state, key);
  return step.done(0, true);
}

applied change_bridge(const apply_step& step, const wire::Change& command,
                      wire::Bridge bridge) {
  switch (command.what_case()) {
  case wire::Change::kErase:
    return erase_some(step, bridge);
  case wire::Change::kBases:
    return set_bases(step, command);
  case wire::Change::kKeep:
    return keep_conflict(step, command);
  case wire::Change::kDiscard:
    return discard_conflict(step, command);
  case wire::Change::kProtectEntries:
    store_followed_ranges(step.state);
    return step.done(0, true);
  case wire::Change::kCatalogCopies:
    return write_catalog(step, command);
  case wire::Change::kConnection:
    *bridge.mutable_connection() = command.connection();
    break;
  case wire::Change::kAddScopes:
    for (const auto& scope : command.add_scopes().scopes())
      if (!bridge_domain::covers(bridge, scope.name()))
        *bridge.add_scopes() = scope;
    break;
  case wire::Change::kCutOver:
    for (auto& scope : *bridge.mutable_scopes())
      for (const auto& changed : command.cut_over().scopes())
        if (scope.name() == changed.name())
          scope = changed;
    break;
  case wire::Change::kAcceptRestore:
    step.state.put(bridged::trusted_table_id, bridge.id(), "1");
    break;
  case wire::Change::kPhase:
    bridge.set_phase(std::max(bridge.phase(), command.phase()));
    break;
  default:
    return step.refuse(errc::unimplemented, "unknown change type");
  }
  return save(step, bridge);
}

} // namespace bridge_rows
} // namespace

bool bridge_domain::covers(const pb::bridge::Bridge& bridge,
                           std::string_view scope) {
  return std::ranges::any_of(bridge.scopes(), [&](const auto& own) {
    return bridge.system() == pb::bridge::CONSUL
               ? scope.starts_with(own.name()) || own.name().starts_with(scope)
               : scope == own.name();
  });
}

result<void>
bridge_domain::check_coexistence(const pb::bridge::Bridge& added,
                                 const pb::bridge::Bridge& existing) {
  if (added.name() == existing.name())
    return fail(errc::already_exists,
                "the bridge " + added.name() + " already exists");
  if (added.system() != existing.system())
    return {};
  const bool share_configs =
      !added.skips_configs() && !existing.skips_configs();
  const bool share_services =
      !added.skips_services() && !existing.skips_services()
      && std::ranges::find_first_of(added.connection().urls(),
                                    existing.connection().urls())
             != added.connection().urls().end();
  if (share_services && added.system() == pb::bridge::CONSUL)
    return fail(errc::already_exists, "the bridge " + existing.name()
                                          + " already copies these services");
  for (const auto& scope : added.scopes())
    if ((share_configs || share_services) && covers(existing, scope.name()))
      return fail(errc::already_exists, "the bridge " + existing.name()
                                            + " already copies \""
                                            + scope.name() + '"');
  return {};
}

std::uint32_t bridge_domain::command_set_of(const pb::bridge::Change& command) {
  const auto is_split = [](const pb::bridge::Scope& scope) {
    return !scope.parts().empty();
  };
  const bool is_new =
      command.has_protect_entries() || command.has_catalog_copies()
      || !command.write().value().fields().empty()
      || !command.keep().value().fields().empty()
      || std::ranges::any_of(command.cut_over().scopes(), is_split);
  return is_new ? faithful_command_set : command_set;
}

result<void> bridge_domain::check(const pb::bridge::Change& command) {
  if (command.id().empty())
    return missing("id");
  if (command.has_write() && command.write().name().empty())
    return missing("name");
  if (const auto& name = command.add().name();
      command.has_add()
      && (name.empty() || name.size() > bridge_rows::name_bytes_max
          || !ascii::is_made_of(name, "-")))
    return fail(errc::invalid_argument,
                "a bridge's name must have 1 to 32 letters, digits or hyphens");
  return {};
}

applied bridge_domain::apply(const apply_step& step,
                             const pb::bridge::Change& command) {
  if (command.has_protection())
    return bridged::protect(step, command.protection());
  if (command.has_write())
    return command.write().space().empty()
               ? bridge_rows::write_catalog(step, command)
               : bridged::write_config(step, command.id(), command.write());
  if (command.has_add())
    return bridge_rows::save(step, command.add());
  for (auto& [name, bridge] : bridge_rows::all_bridges(step.state).rows)
    if (bridge.id() == command.id())
      return bridge_rows::change_bridge(step, command, std::move(bridge));
  return step.refuse(errc::not_found, "the bridge has been removed");
}

void bridge_domain::query(const state_reader& state,
                          const pb::bridge::Read& request,
                          pb::bridge::Found& output) {
  using pb::bridge::Read;
  if (request.kind() == Read::BRIDGES) {
    for (auto& [name, bridge] : bridge_rows::all_bridges(state).rows) {
      bridge.set_is_restored(
          !state.get(bridged::trusted_table_id, bridge.id()));
      const auto prefix =
          key_codec::encode(bridge.id(), std::string_view(identity_scope));
      bridge.clear_identity();
      for (const auto& key : keys_below(state, bridge_rows::base_table, prefix))
        bridge.add_identity(key.substr(prefix.size()));
      *output.add_bridges() = std::move(bridge);
    }
  } else if (request.kind() == Read::BASES) {
    const auto prefix = key_codec::encode(request.id(), request.scope());
    auto found = read_page(state, bridge_rows::base_table, prefix,
                           request.from(), bridge_rows::page_rows_max);
    for (auto& [key, digest] : found.rows) {
      auto& entry = *output.add_digests();
      entry.set_key(key.substr(prefix.size()));
      entry.set_digest(std::move(digest));
    }
    output.set_next(std::move(found.next));
  } else if (request.kind() == Read::CONFLICTS) {
    for (auto& [key, conflict] :
         bridge_rows::conflicts_of(state, request.id()).rows)
      *output.add_conflicts() = std::move(conflict);
  } else if (request.kind() == Read::CONFLICT) {
    if (auto value = bridge_rows::conflict_value_table::get(
            state, key_codec::encode(request.id(), request.name())))
      *output.mutable_value() = std::move(*value);
  } else {
    bridged::read_entries(state, request, output);
  }
}

} // namespace muster::model
