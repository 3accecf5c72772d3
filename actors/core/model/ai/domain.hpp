#pragma once

#include <array>
#include <cstdint>

#include "actors/core/model/config/registry_index.hpp"
#include "actors/core/model/domain_list.hpp"
#include "muster/ai.pb.h"

namespace muster::model {

/// The state machine of the AI registries (MCP servers, agents, prompts,
/// skills): changes to entries (entry.hpp) and indexes (registry_index.hpp).
///
/// A change that breaks a rule, or has to wait for pending writes, fails with
/// `aborted`. The proposer then reads the entry again and runs the same rules,
/// which gives it the error for its client. `already_exists` is final.
struct ai_domain {
  static constexpr std::uint32_t number = 14;
  static constexpr std::uint32_t command_set = 7;
  /// Only this domain's commands report these rows. A plain config write can
  /// change them too, but does not pay for recording them.
  static constexpr std::array watched_tables{ai::pending_table_id};
  using commands = packed_command<number, pb::AiCommand>;
  using queries = packed_query<number, pb::AiQuery, pb::AiAnswer>;

  static std::uint32_t command_set_of(const pb::AiCommand& command);
  static result<void> check(const pb::AiCommand& command);
  static applied apply(const apply_step& step, const pb::AiCommand& command);
  static void query(const state_reader& state, const pb::AiQuery& request,
                    pb::AiAnswer& output);
};

} // namespace muster::model
