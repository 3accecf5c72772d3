#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "actors/core/model/state_view.hpp"
#include "muster/record.pb.h"

namespace muster::pb {
class AiAnswer;
} // namespace muster::pb

/// Indexes MCP servers by name, and the entries of all AI registries that have
/// pending writes. An entry is an ordinary config, so the indexes follow every
/// write to the config table. Older releases do not have them, so they are
/// built in steps (index_build.hpp). Pure, any thread.
///
/// The config table names the index, so it is declared here. It needs
/// Boost.JSON, so `ai/registry_index.cpp` defines it.
namespace muster::model::ai {

/// With this `cas_md5`, a publish succeeds only if the config is new and no
/// other server has its name. Older releases check only that it is new. Plain
/// config writes are never refused, because imports must arrive whole.
inline constexpr std::string_view cas_unique_name = "absent-mcp-name";

/// Lists the entries with pending writes, by their keys in the config table.
inline constexpr table_id pending_table_id{232};

/// An index of `config_table`.
struct registry_index {
  static void change(state_writer& state, std::string_view key,
                     const pb::ConfigRecord* was, const pb::ConfigRecord* is);
};

/// Activates the indexes and adds a limited batch of the stored entries.
void build_index(state_writer& state);
bool is_indexed(const state_reader& state);

/// Returns the IDs of up to 100 servers with this name. There are several only
/// if they were written as plain configs or by an older release.
std::vector<std::string> mcp_ids_named(const state_reader& state,
                                       std::string_view space,
                                       std::string_view name);

/// Whether a new config with this key and content would be a second server with
/// the same name.
bool is_mcp_name_taken(const state_reader& state, std::string_view key,
                       std::string_view content);

/// Adds one page of the entries with pending writes to `into`. Without the
/// index, it reads a limited batch of configs, and the page can be empty.
void find_pending(const state_reader& state, std::string_view from,
                  pb::AiAnswer& into);

} // namespace muster::model::ai
