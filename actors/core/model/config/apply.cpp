#include "actors/core/model/config/registry_index.hpp"
#include "actors/core/model/config/domain.hpp"
#include "actors/core/model/config/fields.hpp"
#include "actors/core/model/config/ownership.hpp"
#include "actors/core/model/config/records.hpp"
#include "actors/core/model/policy/rules.hpp"

/// Formal versions of configs, and the trimming of history.
namespace muster::model {

namespace {

/// The record a publish leaves behind. `stored` is null for an insert.
pb::ConfigRecord to_record(const apply_step& step,
                           const pb::ConfigPublish& command,
                           const pb::ConfigRecord* stored) {
  pb::ConfigRecord record;
  record.set_id(stored ? stored->id() : step.new_id());
  record.set_content(command.content());
  record.set_md5(command.md5());
  record.set_type(command.type());
  if (command.has_app_name())
    record.set_app_name(command.app_name());
  else if (stored)
    record.set_app_name(stored->app_name());
  if (command.has_tags())
    record.set_tags(command.tags());
  else if (stored)
    record.set_tags(stored->tags());
  copy_fields(command, record, detail_fields);
  record.set_encrypted_data_key(command.encrypted_data_key());
  record.set_user(command.user());
  record.set_source_ip(command.source_ip());
  record.set_create_time_ms(stored ? stored->create_time_ms() : step.time_ms);
  record.set_modify_time_ms(step.time_ms);
  record.set_revision(step.index.value);
  return record;
}

/// Stores the first formal version; the row of history holds the new content.
void insert(const apply_step& step, const std::string& key,
            const pb::ConfigPublish& command, const pb::ConfigRecord& record) {
  config_table::put(step.state, key, record, std::nullopt);
  auto copy = record;
  write_history(step, key, "I", command.user(), command.source_ip(),
                to_history(std::move(copy)));
}

} // namespace

applied config_domain::apply(const apply_step& step,
                             const pb::ConfigPublish& command,
                             owner_kind writer) {
  const auto key = key_of(command.key());
  auto stored = config_table::get(step.state, key);
  if (auto allowed =
          check_writer(step.state, key, writer, stored ? &*stored : nullptr);
      !allowed)
    return step.refuse(std::move(allowed.error()));
  if (stored && !command.cas_md5().empty()
      && command.cas_md5() != stored->md5())
    return step.refuse(errc::aborted,
                       "the config has changed: its MD5 does not match casMd5");
  if (command.cas_md5() == ai::cas_unique_name
      && ai::is_mcp_name_taken(step.state, key, command.content()))
    return step.refuse(errc::aborted, "another MCP server has this name");
  auto record = to_record(step, command, stored ? &*stored : nullptr);
  if (stored && stored->type() != record.type() && !may_be_copy_of_api(*stored)
      && policies::keeps_stored_type(step.state, to_config_key(command.key()),
                                     stored->type(), record.type()))
    record.set_type(stored->type());
  // Without a formal version nothing says whether there are grays.
  loaded_grays grays;
  if (!stored)
    grays = load_grays(step.state, key);
  else if (stored->gray_count() > 0)
    grays = load_grays_and_overlay(step.state, key);
  record.set_gray_count(static_cast<std::uint32_t>(grays.list.size())
                        + (grays.overlay ? 1U : 0U));

  config_changed change;
  change.created = !stored;
  change.content_changed = !stored || stored->content() != record.content();
  if (stored) {
    config_table::put(step.state, key, record, stored);
    write_history(step, key, "U", command.user(), command.source_ip(),
                  to_history(std::move(*stored)));
  } else {
    insert(step, key, command, record);
  }

  auto out = step.done(record.id(), !change.created);
  change.key = to_config_key(command.key());
  change.now = make_snapshot(change.key, step.index.value,
                             to_version(std::move(record)), std::move(grays));
  step.tell(out, std::move(change));
  return out;
}

applied config_domain::apply(const apply_step& step,
                             const pb::ConfigRemove& command,
                             owner_kind writer) {
  const auto key = key_of(command.key());
  if (auto allowed = check_writer(step.state, key, writer); !allowed)
    return step.refuse(std::move(allowed.error()));
  auto stored = config_table::get(step.state, key);
  if (!stored)
    return step.done(0, false);
  const auto id = stored->id();
  const bool has_grays = stored->gray_count() > 0;
  config_table::erase(step.state, key, *stored);
  write_history(step, key, "D", command.user(), command.source_ip(),
                to_history(std::move(*stored)));
  if (has_grays)
    touch_a_gray(step, key);

  auto out = step.done(id, true);
  config_changed change;
  change.key = to_config_key(command.key());
  change.content_changed = true;
  change.removed = true;
  if (has_grays)
    change.now = make_snapshot(change.key, step.index.value, nullptr,
                               load_grays(step.state, key));
  step.tell(out, std::move(change));
  return out;
}

applied config_domain::apply(const apply_step& step,
                             const pb::HistoryTrim& command) {
  struct old_row {
    std::string key;
    pb::HistoryRecord known; // what the index says of it
  };
  std::vector<old_row> rows;
  if (command.limit() > 0)
    step.state.scan(
        table_id::history_by_time, {},
        [&](std::string_view key, std::string_view config) {
          std::uint64_t time_ms = 0;
          std::uint64_t nid = 0;
          if (!key_codec::decode(key, time_ms, nid))
            corrupt("history time does not parse");
          if (time_ms >= command.before_ms())
            return false;
          auto& row = rows.emplace_back(history_key(config, nid));
          row.known.set_change_time_ms(time_ms);
          row.known.set_nid(nid);
          return rows.size() < command.limit();
        });
  for (const auto& row : rows)
    history_table::erase(step.state, row.key, row.known);
  return step.done(0, !rows.empty());
}

} // namespace muster::model
