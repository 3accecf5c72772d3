#include "actors/core/model/sync/domain.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <memory>
#include <utility>

#include "actors/core/model/changes/guard.hpp"
#include "actors/core/model/check.hpp"
#include "actors/core/model/config/managed_write.hpp"
#include "actors/core/model/config/tables.hpp"
#include "actors/core/model/late_change.hpp"
#include "actors/core/model/naming/delta.hpp"
#include "actors/core/model/naming/tables.hpp"
#include "actors/core/model/orphan_kind.hpp"
#include "actors/core/model/sync/tables.hpp"

namespace muster::model {

namespace {
namespace sync_rows {

using instances_table = table<synced_instances_table, pb::SyncedInstances>;
using entry_table = table<synced_entry_table, pb::SyncedEntry>;
using delta_map = std::map<service_key, service_delta>;

constexpr std::size_t page_entries_max = 5'000;
/// The time of each config's last change. It outlasts the config, so that a
/// late command cannot bring that back.
constexpr table_id change_time_table{202};

std::string entry_prefix(std::string_view source, bool of_configs) {
  return key_codec::encode(source, std::string_view(of_configs ? "c" : "i"));
}

std::string instance_key(std::string_view source, std::string_view object,
                         const pb::SyncedInstance& one) {
  return key_codec::encode(std::string(source).append("/").append(object),
                           one.ip(), std::uint64_t{one.port()});
}

/// Reports only the instances that differ, so that a service's work does not
/// depend on the size of the object.
void replace_instances(const apply_step& step, std::string_view source,
                       std::string_view object, const pb::ServiceKey& service,
                       const pb::SyncedInstances& wanted, delta_map& deltas) {
  const auto row = key_of(service) + key_codec::encode(source, object);
  const auto stored =
      instances_table::get(step.state, row).value_or(pb::SyncedInstances{});
  std::map<std::string, std::string_view> before;
  for (const auto& one : stored.instances())
    before[instance_key(source, object, one)] = one.record();
  decltype(service_delta::synced) changes;
  for (const auto& one : wanted.instances()) {
    auto key = instance_key(source, object, one);
    if (const auto was = before.extract(key);
        !was || was.mapped() != one.record())
      changes.emplace_back(std::move(key), one.record());
  }
  for (const auto& [key, bytes] : before)
    changes.emplace_back(key, std::string());
  if (!changes.empty())
    std::ranges::move(
        changes, std::back_inserter(deltas[to_service_key(service)].synced));
  if (wanted.instances().empty())
    instances_table::erase(step.state, row);
  else
    instances_table::put(step.state, row, wanted);
}

void change_instances(const apply_step& step, const std::string& source,
                      const pb::SyncChange::Instances& change,
                      delta_map& deltas) {
  const auto key = entry_prefix(source, false) + change.object();
  const bool removes = change.instances().empty();
  if (const auto was = entry_table::get(step.state, key);
      was && (removes || key_of(was->service()) != key_of(change.service())))
    replace_instances(step, source, change.object(), was->service(), {},
                      deltas);
  if (removes)
    return entry_table::erase(step.state, key);
  pb::SyncedInstances wanted;
  *wanted.mutable_instances() = change.instances();
  replace_instances(step, source, change.object(), change.service(), wanted,
                    deltas);
  pb::SyncedEntry entry;
  entry.set_id(change.object());
  entry.set_digest(change.digest());
  entry.set_instance_count(static_cast<std::uint32_t>(change.instances_size()));
  *entry.mutable_service() = change.service();
  entry_table::put(step.state, key, entry);
}

applied change_config(const apply_step& step, const std::string& source,
                      const pb::SyncChange::Config& change) {
  managed_write write(step, kubernetes_manager, change.key(), {});
  const auto key = entry_prefix(source, true) + write.key();
  const auto noted = step.state.get(change_time_table, write.key());
  if (noted && is_late_change(change.revision(), parse_count(*noted)))
    return step.refuse(errc::aborted, "the config has a newer change");
  if (const auto owner = namespace_owner_of(step.state, write.key()))
    return step.refuse(errc::already_exists, owner.refusal());
  if (!step.state.get(synced_entry_table, key)) {
    if (!change.has_content())
      return step.done(0, false);
    if (const auto owner = owner_of(step.state, write.key()))
      return step.refuse(errc::already_exists, owner.refusal());
    if (write.is_foreign())
      return step.refuse(errc::already_exists,
                         "Muster has a config of its own with this name");
  }
  step.state.put(change_time_table, write.key(),
                 key_codec::encode(change.revision()));
  if (!change.has_content()) {
    write.run(pb::ConfigRemove{});
    entry_table::erase(step.state, key);
    return write.finish(false);
  }
  pb::ConfigPublish formal;
  formal.set_content(change.content());
  formal.set_md5(change.md5());
  formal.set_type(change.type());
  write.publish(std::move(formal));
  pb::SyncedEntry entry;
  entry.set_id(write.key());
  entry.set_digest(change.digest());
  entry.set_object(change.object());
  *entry.mutable_config() = change.key();
  entry_table::put(step.state, key, entry);
  return write.finish(true, change.owner());
}

/// Reads one row of each source.
void list_sources(const state_reader& state, pb::SyncFound& answer) {
  for (std::string from;;) {
    const auto found = read_page(state, synced_entry_table, {}, from, 1);
    if (found.rows.empty())
      return;
    std::string_view key = found.rows.front().first;
    auto& source = *answer.add_sources();
    if (!key_codec::take(key, source))
      corrupt("the key of a synced entry does not parse");
    from = key_codec::encode(source) + '\x7F';
  }
}

bool is_no_longer_synced(const state_reader& state, std::string_view config,
                         std::string_view /*time*/) {
  return manager_of(state, config) != &kubernetes_manager;
}

} // namespace sync_rows
} // namespace

constinit const orphan_kind change_times_without_config{
    .table = sync_rows::change_time_table,
    .test_in = each_row<sync_rows::is_no_longer_synced>};

std::vector<std::pair<std::string, pb::InstanceRecord>>
synced_instances(const state_reader& state, const service_key& key) {
  std::vector<std::pair<std::string, pb::InstanceRecord>> out;
  const auto prefix = key_of(key);
  scan_prefix(
      state, synced_instances_table, prefix,
      [&](std::string_view row, std::string_view value) {
        std::string source;
        std::string object;
        if (!key_codec::decode(row.substr(prefix.size()), source, object))
          corrupt("the key of synced instances does not parse");
        const auto stored = sync_rows::instances_table::parse(value);
        for (const auto& one : stored.instances())
          if (pb::InstanceRecord record; record.ParseFromString(one.record()))
            out.emplace_back(sync_rows::instance_key(source, object, one),
                             std::move(record));
        return true;
      });
  return out;
}

page<pb::SyncedEntry> synced_entries(const state_reader& state,
                                     std::string_view source, bool of_configs,
                                     std::string_view from, std::size_t limit) {
  return sync_rows::entry_table::read(
      state, sync_rows::entry_prefix(source, of_configs), from, limit);
}

pb::SyncChange::Instances stored_instances(const state_reader& state,
                                           std::string_view source,
                                           const pb::SyncedEntry& entry) {
  pb::SyncChange::Instances out;
  out.set_object(entry.id());
  out.set_digest(entry.digest());
  *out.mutable_service() = entry.service();
  if (auto stored = sync_rows::instances_table::get(
          state,
          key_of(entry.service()) + key_codec::encode(source, entry.id())))
    out.mutable_instances()->Swap(stored->mutable_instances());
  return out;
}

std::string owner_of_synced(std::string_view key) {
  std::string owner;
  key_codec::take(key, owner);
  return owner;
}

result<void> sync_domain::check(const pb::SyncChange& command) {
  if (command.source().empty())
    return missing("source");
  if (command.has_config() == !command.instances().empty())
    return fail(errc::invalid_argument,
                "the command must contain either instances or a config");
  if (const auto& key = command.config().key();
      command.has_config()
      && (key.namespace_id().empty() || key.group().empty()
          || key.data_id().empty()))
    return missing("key");
  int count = 0;
  for (const auto& one : command.instances()) {
    const auto& key = one.service();
    if (!one.instances().empty()
        && (key.namespace_id().empty() || key.group().empty()
            || key.service().empty()))
      return missing("service");
    count += one.instances_size();
  }
  if (count > instances_max)
    return fail(errc::invalid_argument, "too many instances in one command");
  return {};
}

applied sync_domain::apply(const apply_step& step,
                           const pb::SyncChange& command) {
  if (command.has_config()) {
    applied out;
    const auto violation = changes::attempt(step, [&](const apply_step& to) {
      out = sync_rows::change_config(to, command.source(), command.config());
    });
    // With this code, the sync reports the config and goes on with the others.
    return violation ? step.refuse(errc::already_exists, violation->message,
                                   violation->reason)
                     : out;
  }
  sync_rows::delta_map deltas;
  for (const auto& one : command.instances())
    sync_rows::change_instances(step, command.source(), one, deltas);
  auto out = step.done(0, !deltas.empty());
  for (auto& [key, delta] : deltas) {
    // With `step.tell`, GCC 12 warns of the variant's other alternatives.
    auto& told = out.events.emplace_back();
    told.partition = step.partition;
    told.index = step.index;
    told.what.emplace<service_changed>(service_changed{
        key, false, std::make_shared<const service_delta>(std::move(delta))});
  }
  return out;
}

void sync_domain::query(const state_reader& state, const pb::SyncRead& request,
                        pb::SyncFound& output) {
  if (request.source().empty())
    return sync_rows::list_sources(state, output);
  auto found = synced_entries(state, request.source(), request.of_configs(),
                              request.from(), sync_rows::page_entries_max);
  for (auto& [key, entry] : found.rows)
    *output.add_entries() = std::move(entry);
  output.set_next(std::move(found.next));
}

} // namespace muster::model
