#include "actors/core/mirror/backlog.hpp"

#include <algorithm>

#include "actors/core/mirror/comparison.hpp"
#include "actors/core/model/accounts/tables.hpp"
#include "actors/core/model/administration/domain.hpp"
#include "actors/core/model/ai/domain.hpp"
#include "actors/core/model/apollo/access.hpp"
#include "actors/core/model/apollo/items.hpp"
#include "actors/core/model/apollo/migration.hpp"
#include "actors/core/model/apollo/nacos/domain.hpp"
#include "actors/core/model/apollo/structure.hpp"
#include "actors/core/model/apply.hpp"
#include "actors/core/model/bridge/domain.hpp"
#include "actors/core/model/changes/domain.hpp"
#include "actors/core/model/changes/targets.hpp"
#include "actors/core/model/config/admin.hpp"
#include "actors/core/model/config/capacities.hpp"
#include "actors/core/model/config/records.hpp"
#include "actors/core/model/config/tables.hpp"
#include "actors/core/model/conflux/mirror.hpp"
#include "actors/core/model/federation/domain.hpp"
#include "actors/core/model/orphans/domain.hpp"
#include "actors/core/model/quota/domain.hpp"
#include "actors/core/model/sync/domain.hpp"

namespace muster::mirror {

namespace {

using imports::record;
using imports::record_kind;
using imports::table_of;

/// Fills `out` from a table row. Returns the index of the row's last change.
std::uint64_t read_row(record_kind kind, std::string_view key,
                       std::string_view value, record& out) {
  const auto take = [&key](auto*... parts) {
    if (!(key_codec::take(key, *parts) && ...))
      corrupt("key of a mirrored row");
  };
  const auto parse = [value](auto* into) {
    if (!into->ParseFromArray(value.data(), static_cast<int>(value.size())))
      corrupt("record does not parse");
    return into;
  };
  const auto named = [&](auto* into) {
    take(out.mutable_name());
    return parse(into)->revision();
  };
  const auto take_config = [&] {
    auto& config = *out.mutable_key();
    take(config.mutable_namespace_id(), config.mutable_group(),
         config.mutable_data_id());
  };
  switch (kind) {
  case record::kConfig:
    take_config();
    return parse(out.mutable_config())->revision();
  case record::kGray:
    take_config();
    return named(out.mutable_gray());
  case record::kHistory:
    take_config();
    parse(out.mutable_history());
    break;
  case record::kSpace:
    return named(out.mutable_space());
  case record::kUser:
    return named(out.mutable_user());
  case record::kGroupCapacity:
    return named(out.mutable_group_capacity());
  case record::kSpaceCapacity:
    return named(out.mutable_space_capacity());
  case record::kRole:
    take(out.mutable_role()->mutable_role(),
         out.mutable_role()->mutable_user());
    return model::role_binding_table::parse(value).revision();
  case record::kPermission: {
    auto& to = *out.mutable_permission();
    take(to.mutable_role(), to.mutable_resource(), to.mutable_action());
    return model::permission_table::parse(value).revision();
  }
  case record::WHAT_NOT_SET:
    break;
  }
  return 0;
}

/// Parses a key of the history index.
std::pair<std::uint64_t, std::uint64_t> time_and_nid(std::string_view key) {
  std::pair<std::uint64_t, std::uint64_t> out;
  if (!key_codec::decode(key, out.first, out.second))
    corrupt("history time does not parse");
  return out;
}

template <class Domain>
auto change_of(const pb::Command& command) {
  return model::unpack<typename Domain::change>(Domain::number, command);
}

/// Apollo's users and roles are stored with all other accounts.
bool may_change_apollo_accounts(const pb::Command& command) {
  if (const auto change = change_of<model::apollo_access_domain>(command))
    return change->has_user_roles() || change->has_put_user();
  if (const auto change = change_of<model::apollo_items_domain>(command))
    return change->has_bring();
  if (const auto change = change_of<model::apollo_migration_domain>(command))
    return std::ranges::any_of(change->units(),
                               &pb::apollo::migration::Unit::has_grant);
  // Deleting a namespace deletes its roles.
  if (const auto request = model::unpack<pb::changes::Operation>(
          model::change_domain::number, command))
    return request->target().api() == pb::changes::Target::APOLLO
           && !request->has_rollout();
  return change_of<model::apollo_structure_domain>(command).has_value();
}

bool changes_administrators(const pb::Command& command) {
  const auto change = change_of<model::administration_domain>(command);
  return change && !change->has_record_backup();
}

bool deletes_capacities(const pb::Command& command) {
  const auto batch =
      model::unpack<pb::orphans::Batch>(model::orphan_domain::number, command);
  if (!batch)
    return false;
  const table_id table{static_cast<std::uint8_t>(batch->table())};
  return table == model::group_capacity_table::id
         || table == model::space_capacity_table::id;
}

} // namespace

record record_of(record_kind kind, std::string_view key,
                 std::string_view value) {
  record out;
  read_row(kind, key, value, out);
  // A row of history has its ID in the value, but its key needs it too.
  if (std::uint64_t inverted = 0;
      kind == record::kHistory && value.empty()
      && key_codec::decode(key.substr(model::key_of(out.key()).size()),
                           inverted))
    out.mutable_history()->set_nid(~inverted);
  return out;
}

std::vector<record_kind> mirrored_kinds(partition_id partition) {
  if (partition.value != 0)
    return {record::kConfig, record::kGray};
  return {record::kSpace,      record::kUser,          record::kRole,
          record::kPermission, record::kGroupCapacity, record::kSpaceCapacity};
}

bool backlog::note(const pb::Command& command, log_index index) {
  using pb::Command;
  switch (command.body_case()) {
  case Command::kConfigPublish:
    return touch(command.config_publish().key(), {}, index);
  case Command::kConfigRemove:
    return touch(command.config_remove().key(), {}, index);
  case Command::kConfigValue:
    return touch(command.config_value().key(), {}, index);
  case Command::kGrayPublish:
    return touch(command.gray_publish().key(), command.gray_publish().name(),
                 index);
  case Command::kGrayRemove:
    return touch(command.gray_remove().key(), command.gray_remove().name(),
                 index);
  case Command::kHistoryTrim:
    trims_ = true;
    return true;
  case Command::kPacked:
    return note_packed(command, index);
  case Command::kImported:
    if (record one;
        partition_.value != 0 && one.ParseFromString(command.imported()))
      return touch(one.key(), one.has_gray() ? one.name() : "", index);
    [[fallthrough]];
  // Such rows are few and change rarely, and one command may remove many.
  case Command::kNamespacePut:
  case Command::kNamespaceRemove:
  case Command::kUserPut:
  case Command::kUserRemove:
  case Command::kUserAdopt:
  case Command::kRoleBind:
  case Command::kRoleUnbind:
  case Command::kPermissionPut:
  case Command::kPermissionRemove:
    widen();
    return true;
  default:
    return false;
  }
}

bool backlog::note_packed(const pb::Command& command, log_index index) {
  if (const auto shown = model::unpack<pb::conflux::Mirror>(
          model::release_mirror_domain::number, command)) {
    const auto key = model::releases::nacos_key(*shown);
    for (std::uint32_t place = 0; place < shown->gray_places(); ++place)
      touch(key, model::releases::gray_name(place), index);
    return touch(key, {}, index);
  }
  if (const auto change = model::unpack<pb::apollo::nacos::Change>(
          model::apollo_nacos_domain::number, command)) {
    if (change->has_show())
      return touch(model::apollo::nacos_key(change->show().config()), {},
                   index);
    if (change->has_claim())
      widen();
    return change->has_claim();
  }
  if (const auto limited =
          model::unpack<pb::QuotaChange>(model::quota_domain::number, command))
    return (limited->has_publish() || limited->has_part())
           && touch(limited->key(), {}, index);
  if (const auto synced =
          model::unpack<pb::SyncChange>(model::sync_domain::number, command))
    return synced->has_config() && touch(synced->config().key(), {}, index);
  if (const auto copied = model::unpack<pb::federation::Change>(
          model::federation_domain::number, command))
    return copied->has_config() && note_copy(copied->config(), index);
  if (const auto bridged = model::unpack<pb::bridge::Change>(
          model::bridge_domain::number, command)) {
    pb::ConfigKey key;
    key.set_namespace_id(bridged->write().space());
    key.set_group(bridged->write().group());
    key.set_data_id(bridged->write().name());
    return !key.namespace_id().empty() && touch(key, {}, index);
  }
  if (const auto entry =
          model::unpack<pb::AiCommand>(model::ai_domain::number, command))
    return entry->has_change() && touch(entry->change().key(), {}, index);
  if (const auto request = model::unpack<pb::changes::Operation>(
          model::change_domain::number, command);
      request && request->target().api() == pb::changes::Target::NACOS) {
    if (request->has_rollout()
        && request->rollout().step().kind() != pb::rollouts::Step::COMPLETE)
      return false;
    const auto key = model::changes::nacos_key(request->target());
    return touch(key, request->gray(), index) && touch(key, {}, index);
  }
  if (may_change_apollo_accounts(command) || changes_administrators(command)
      || deletes_capacities(command)) {
    widen();
    return true;
  }
  return note_config_change(command, index);
}

bool backlog::note_copy(const pb::federation::ConfigCopy& copy,
                        log_index index) {
  if (copy.removes_grays())
    widen();
  for (const auto& gray : copy.config().grays())
    touch(copy.key(), gray.name(), index);
  return touch(copy.key(), {}, index);
}

bool backlog::note_config_change(const pb::Command& command, log_index index) {
  const auto change = model::unpack<pb::ConfigChange>(
      model::config_admin_domain::number, command);
  if (!change)
    return false;
  if (change->has_key())
    return touch(change->key(), {}, index);
  if (change->has_capacity())
    widen();
  for (const auto& key : change->excess().keys())
    if (pruned_.size() < keys_max_)
      pruned_[std::string(model::config_of_history(key))] =
          change->excess().kept();
  return true;
}

bool backlog::touch(const pb::ConfigKey& key, const std::string& gray,
                    log_index index) {
  if (history_.size() >= keys_max_)
    widen();
  if (is_whole_)
    return true;
  const auto config = model::key_of(key);
  if (gray.empty())
    touched_.emplace(record::kConfig, config);
  else
    touched_.emplace(record::kGray, model::gray_key(config, gray));
  const auto nid = model::make_id(partition_, index);
  history_.emplace(nid, model::history_key(config, nid));
  return true;
}

void backlog::widen() {
  is_whole_ = true;
  touched_.clear();
  history_.clear();
}

std::vector<record_kind> backlog::kinds_to_sweep() const {
  return is_whole_ ? mirrored_kinds(partition_) : std::vector<record_kind>{};
}

/// No table is ordered by nid, so each batch needs a full scan of the index.
backlog::history_keys backlog::history_behind(const state_reader& state,
                                              std::uint64_t nid) const {
  history_keys lowest;
  state.scan(table_id::history_by_time, {},
             [&](std::string_view key, std::string_view config) {
               if (const auto found = time_and_nid(key).second; found > nid)
                 lowest.emplace(found, model::history_key(config, found));
               if (lowest.size() > keys_max_)
                 lowest.erase(std::prev(lowest.end()));
               return true;
             });
  return lowest;
}

void backlog::visit_written(const state_reader& state,
                            const visitor& visit) const {
  const auto if_newer = [&](record_kind kind, std::string_view key,
                            std::string_view value) {
    if (record one; read_row(kind, key, value, one) > after_.value)
      visit(one);
    return true;
  };
  const auto visit_history = [&](const history_keys& keys) {
    for (const auto& [_, key] : keys)
      if (const auto one = find_record(state, record::kHistory, key))
        visit(*one);
  };
  if (!is_whole_) {
    for (const auto& [kind, key] : touched_)
      if (const auto value = state.get(table_of(kind), key))
        if_newer(kind, key, *value);
    return visit_history(history_);
  }
  for (const auto kind : kinds_to_sweep())
    state.scan(table_of(kind), {}, std::bind_front(if_newer, kind));
  for (auto keys = history_behind(state, model::make_id(partition_, after_));
       !keys.empty(); keys = history_behind(state, keys.rbegin()->first))
    visit_history(keys);
}

void backlog::visit_without_revision(const state_reader& state,
                                     const visitor& visit) const {
  if (!is_whole_ || partition_.value != 0)
    return;
  state.scan(table_id::role_binding, {},
             [&](std::string_view key, std::string_view value) {
               if (record one; read_row(record::kRole, key, value, one) == 0)
                 visit(one);
               return true;
             });
}

void backlog::visit_removed(const state_reader& state,
                            const visitor& visit) const {
  for (const auto& [kind, key] : touched_)
    if (!state.get(table_of(kind), key))
      visit(record_of(kind, key, ""));
}

void backlog::visit_pruned(
    const std::function<void(const record&, std::uint32_t)>& visit) const {
  for (const auto& [key, kept] : pruned_)
    visit(record_of(record::kHistory, key, ""), kept);
}

bool backlog::is_gone(const state_reader& state, const record& mirrored,
                      std::uint64_t partitions) const {
  return imports::partition_of(mirrored, partitions) == partition_
         && imports::check_key(mirrored)
         && !find_record(state, mirrored.what_case(), mirrored_key(mirrored));
}

std::uint64_t history_begin_ms(const state_reader& state,
                               std::uint64_t at_most_ms) {
  state.scan(table_id::history_by_time, {},
             [&](std::string_view key, std::string_view) {
               at_most_ms = std::min(at_most_ms, time_and_nid(key).first);
               return false;
             });
  return at_most_ms;
}

} // namespace muster::mirror
