#include "actors/core/model/config/registry_index.hpp"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <utility>

#include "actors/core/base/md5.hpp"
#include "actors/core/model/ai/entry.hpp"
#include "actors/core/model/ai/mcp.hpp"
#include "actors/core/model/config/tables.hpp"
#include "actors/core/model/index_build.hpp"

namespace muster::model::ai {

namespace {

constexpr table_id mcp_name_table{230};
using pending_table = table<pending_table_id, pb::AiPendingEntry>;

constexpr std::size_t mcp_ids_max = 100;

/// Does not allocate, because it runs for every write of a config.
bool is_in_index_group(std::string_view key) {
  constexpr std::string_view text_end("\0\1", 2);
  key.remove_prefix(key.find(text_end) + text_end.size());
  const auto group = key.substr(0, key.find(text_end));
  return std::ranges::any_of(registries, [group](const layout* kind) {
    return kind->index_group == group;
  });
}

/// Keys have a digest, because a name in a plain config can be of any length.
std::string mcp_name_prefix(std::string_view space, std::string_view name) {
  return key_codec::encode(space, plain_md5_hex(name));
}

/// What the indexes hold for one config.
struct index_rows {
  std::string name_prefix; ///< empty unless the config is an MCP server
  std::string stem;
  bool is_pending = false;

  std::string name_key() const { return name_prefix + key_codec::encode(stem); }
};

index_rows index_rows_of(const config_key& key, std::string_view content) {
  index_rows out;
  const auto* kind = layout_of(key.group, key.data_id);
  const bool is_server = kind == &mcp::stored_as;
  if (!kind || !(is_server || content.contains(pending_member)))
    return out;
  out.stem = stem_in(*kind, key.data_id);
  const auto stored = to_entry(*kind, out.stem, content, 0);
  if (is_server && !stored.index.empty())
    out.name_prefix = mcp_name_prefix(key.space, stored.name());
  out.is_pending = !stored.pending.empty();
  return out;
}

pb::AiPendingEntry pending_row(const config_key& key,
                               const pb::ConfigRecord& record) {
  pb::AiPendingEntry out;
  out.mutable_key()->set_namespace_id(key.space);
  out.mutable_key()->set_group(key.group);
  out.mutable_key()->set_data_id(key.data_id);
  out.set_user(record.user());
  out.set_source_ip(record.source_ip());
  out.set_time_ms(record.modify_time_ms());
  return out;
}

void add_index_rows(state_writer& state, const config_key& key,
                    const pb::ConfigRecord& record) {
  const auto rows = index_rows_of(key, record.content());
  if (!rows.name_prefix.empty())
    state.put(mcp_name_table, rows.name_key(), rows.stem);
  if (rows.is_pending)
    pending_table::put(state, key_of(key), pending_row(key, record));
}

/// Calls `visit` if the stored config is the index of an entry.
template <class Visit>
void visit_if_entry(std::string_view row_key, std::string_view row,
                    const Visit& visit) {
  if (const auto key = parse_config_key(row_key);
      layout_of(key.group, key.data_id))
    visit(key, config_table::parse(row));
}

void index_stored_config(state_writer& state, std::string_view row_key,
                         std::string_view row) {
  visit_if_entry(row_key, row, [&state](const auto& key, const auto& record) {
    add_index_rows(state, key, record);
  });
}

/// Returns the next table key at which an entry can be, for a config of another
/// group.
std::optional<std::string> skip_other_groups(std::string_view row_key) {
  const auto key = parse_config_key(row_key);
  for (const auto* kind : registries) {
    if (key.group == kind->index_group)
      return std::nullopt;
    if (key.group < kind->index_group)
      return key_codec::encode(key.space, kind->index_group);
  }
  auto after_space = key_codec::encode(key.space);
  ++after_space.back();
  return after_space;
}

constexpr index_source stored_entries{config_table::id, index_stored_config,
                                      skip_other_groups};
constexpr index_build registry_build{table_id{231}, {&stored_entries, 1}};

} // namespace

void registry_index::change(state_writer& state, std::string_view key,
                            const pb::ConfigRecord* was,
                            const pb::ConfigRecord* is) {
  if (!is_in_index_group(key) || !registry_build.is_active(state))
    return;
  const auto config = parse_config_key(key);
  if (was) {
    const auto rows = index_rows_of(config, was->content());
    if (!rows.name_prefix.empty())
      state.erase(mcp_name_table, rows.name_key());
    if (rows.is_pending)
      pending_table::erase(state, key);
  }
  if (is)
    add_index_rows(state, config, *is);
}

void build_index(state_writer& state) {
  registry_build.advance(state);
}

bool is_indexed(const state_reader& state) {
  return registry_build.is_complete(state);
}

std::vector<std::string> mcp_ids_named(const state_reader& state,
                                       std::string_view space,
                                       std::string_view name) {
  auto found = read_page(state, mcp_name_table, mcp_name_prefix(space, name),
                         {}, mcp_ids_max);
  std::vector<std::string> ids;
  ids.reserve(found.rows.size());
  for (auto& row : found.rows)
    ids.push_back(std::move(row.second));
  return ids;
}

bool is_mcp_name_taken(const state_reader& state, std::string_view key,
                       std::string_view content) {
  const auto prefix = index_rows_of(parse_config_key(key), content).name_prefix;
  return !prefix.empty()
         && !read_page(state, mcp_name_table, prefix, {}, 1).rows.empty();
}

void find_pending(const state_reader& state, std::string_view from,
                  pb::AiAnswer& into) {
  if (is_indexed(state)) {
    auto found = pending_table::read(state, {}, from, index_batch_rows_max);
    for (auto& row : found.rows)
      *into.add_pending() = std::move(row.second);
    into.set_next(std::move(found.next));
    return;
  }
  row_batch batch;
  into.set_next(
      batch.read(state, stored_entries, std::string(from)).value_or(""));
  for (const auto& [row_key, row] : batch.take())
    visit_if_entry(row_key, row, [&into](const auto& key, const auto& record) {
      if (record.content().contains(pending_member)
          && index_rows_of(key, record.content()).is_pending)
        *into.add_pending() = pending_row(key, record);
    });
}

} // namespace muster::model::ai
