#pragma once

#include <array>
#include <cstdint>

#include "actors/core/model/domain_list.hpp"
#include "muster/ai.pb.h"

namespace muster::model {

/// Builds and reads the index of MCP servers by name (mcp_index.hpp).
struct ai_domain {
  static constexpr std::uint32_t number = 14;
  static constexpr std::uint32_t command_set = 7;
  static constexpr std::array<table_id, 0> watched_tables{};
  using commands = packed_command<number, pb::McpIndexBuild>;
  using queries = packed_query<number, pb::McpIdsRead, pb::McpIds>;

  static result<void> check(const pb::McpIndexBuild& command);
  static applied apply(const apply_step& step,
                       const pb::McpIndexBuild& command);
  static void query(const state_reader& state, const pb::McpIdsRead& what,
                    pb::McpIds& answer);
};

} // namespace muster::model
