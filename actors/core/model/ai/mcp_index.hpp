#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "actors/core/model/state_view.hpp"
#include "muster/record.pb.h"

/// Indexes MCP servers by name. A server is an ordinary config, so the index
/// follows every write to the config table. It is inactive until the first
/// `build_mcp_index`, a command that members of older releases never receive,
/// so replicas of both versions keep equal tables. Pure, any thread.
namespace muster::model::ai {

/// A server's config has this group, and the data ID `<id><suffix>`.
inline constexpr std::string_view mcp_group = "mcp-server-versions";
inline constexpr std::string_view mcp_suffix = "-mcp-versions.json";

/// With this `cas_md5`, a publish succeeds only if the config is new and no
/// other server has its name. Older releases check only that it is new. Plain
/// config writes are never refused, because imports must arrive whole.
inline constexpr std::string_view cas_unique_name = "absent-mcp-name";

/// An index of `config_table`.
struct mcp_name_index {
  static constexpr table_id id{230};

  static void change(state_writer& state, std::string_view key,
                     const pb::ConfigRecord* was, const pb::ConfigRecord* is);
};

/// Activates the index and adds a limited batch of the stored servers.
void build_mcp_index(state_writer& state);
bool is_mcp_index_complete(const state_reader& state);

/// Returns the IDs of up to 100 servers with this name. There are several only
/// if they were written as plain configs or by an older release.
std::vector<std::string> mcp_ids_named(const state_reader& state,
                                       std::string_view space,
                                       std::string_view name);

/// Whether a new config with this key and content would be a second server with
/// the same name.
bool is_mcp_name_taken(const state_reader& state, std::string_view key,
                       std::string_view content);

} // namespace muster::model::ai
