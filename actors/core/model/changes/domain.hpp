#pragma once

#include <array>
#include <cstdint>

#include "actors/core/model/changes/tables.hpp"
#include "actors/core/model/domain_list.hpp"

namespace muster::model {

/// Stores change requests, and the notices for webhooks. See README.md.
struct change_domain {
  static constexpr std::uint32_t number = 22;
  static constexpr std::uint32_t command_set = 9;
  /// Rollouts that list their clients, repeat a stage or resume themselves.
  static constexpr std::uint32_t readers_command_set = 10;
  static constexpr std::uint32_t purge_command_set = 10;

  static constexpr std::array watched_tables{changes::outage_table::id,
                                             changes::running_index::id};
  using commands = packed_command<number, pb::changes::Operation>;
  using queries = packed_query<number, pb::changes::Read, pb::changes::Found>;

  static std::uint32_t command_set_of(const pb::changes::Operation& command);
  static result<void> check(const pb::changes::Operation& command);
  static applied apply(const apply_step& step,
                       const pb::changes::Operation& command);
  static void query(const state_reader& state, const pb::changes::Read& request,
                    pb::changes::Found& output);
};

} // namespace muster::model
