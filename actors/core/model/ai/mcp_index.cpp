#include "actors/core/model/ai/mcp_index.hpp"

#include <cstddef>
#include <optional>
#include <utility>

#include "actors/core/base/md5.hpp"
#include "actors/core/model/ai/entry_name.hpp"
#include "actors/core/model/config/tables.hpp"

namespace muster::model::ai {

namespace {

/// Has one row once the index is active: the config key at which the build
/// continues, or `mcp_build_done`, which is not a valid config key.
constexpr table_id mcp_build_table{231};
constexpr std::string_view mcp_build_key = "mcp-names";
constexpr std::string_view mcp_build_done = "done";

constexpr std::size_t mcp_build_rows_max = 500;
constexpr std::size_t mcp_build_bytes_max = 4U << 20U;
constexpr std::size_t mcp_ids_max = 100;

/// Keys have a digest, because a name in a plain config can be of any length.
std::string mcp_name_prefix(std::string_view space, std::string_view name) {
  return key_codec::encode(space, plain_md5_hex(name));
}

struct mcp_row {
  std::string prefix;
  std::string id;

  std::string key() const { return prefix + key_codec::encode(id); }
};

/// Returns nullopt if the config is not an MCP server.
std::optional<mcp_row> mcp_row_of(const config_key& key,
                                  std::string_view content) {
  if (key.group != mcp_group || !key.data_id.ends_with(mcp_suffix))
    return std::nullopt;
  const auto name = entry_name(content);
  if (name.empty())
    return std::nullopt;
  return mcp_row{mcp_name_prefix(key.space, name),
                 key.data_id.substr(0, key.data_id.size() - mcp_suffix.size())};
}

void add_mcp_row(state_writer& state, const config_key& key,
                 std::string_view content) {
  if (const auto row = mcp_row_of(key, content))
    state.put(mcp_name_index::id, row->key(), row->id);
}

/// Returns the next table key at which a server can be, to skip other groups.
std::string next_mcp_candidate(const config_key& key) {
  if (key.group == mcp_group)
    return key_of(key) + '\0';
  if (key.group < mcp_group)
    return key_codec::encode(key.space, mcp_group);
  auto after_space = key_codec::encode(key.space);
  ++after_space.back();
  return after_space;
}

} // namespace

void mcp_name_index::change(state_writer& state, std::string_view key,
                            const pb::ConfigRecord* was,
                            const pb::ConfigRecord* is) {
  // Other configs pay only for the first test, which does not allocate.
  if (!key.contains(mcp_suffix) || !state.get(mcp_build_table, mcp_build_key))
    return;
  const auto config = parse_config_key(key);
  if (was)
    if (const auto row = mcp_row_of(config, was->content()))
      state.erase(id, row->key());
  if (is)
    add_mcp_row(state, config, is->content());
}

void build_mcp_index(state_writer& state) {
  auto cursor = state.get(mcp_build_table, mcp_build_key).value_or("");
  std::size_t bytes = 0;
  for (std::size_t rows = 0; rows < mcp_build_rows_max; ++rows) {
    if (cursor == mcp_build_done || bytes >= mcp_build_bytes_max)
      break;
    const auto next = config_table::read(state, {}, cursor, 1);
    if (next.rows.empty()) {
      cursor = mcp_build_done;
      break;
    }
    const auto key = parse_config_key(next.rows.front().first);
    const auto& content = next.rows.front().second.content();
    add_mcp_row(state, key, content);
    bytes += content.size();
    cursor = next_mcp_candidate(key);
  }
  state.put(mcp_build_table, mcp_build_key, cursor);
}

bool is_mcp_index_complete(const state_reader& state) {
  return state.get(mcp_build_table, mcp_build_key) == mcp_build_done;
}

std::vector<std::string> mcp_ids_named(const state_reader& state,
                                       std::string_view space,
                                       std::string_view name) {
  auto found = read_page(state, mcp_name_index::id,
                         mcp_name_prefix(space, name), {}, mcp_ids_max);
  std::vector<std::string> ids;
  ids.reserve(found.rows.size());
  for (auto& row : found.rows)
    ids.push_back(std::move(row.second));
  return ids;
}

bool is_mcp_name_taken(const state_reader& state, std::string_view key,
                       std::string_view content) {
  const auto row = mcp_row_of(parse_config_key(key), content);
  return row
         && !read_page(state, mcp_name_index::id, row->prefix, {}, 1)
                 .rows.empty();
}

} // namespace muster::model::ai
