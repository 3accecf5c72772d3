#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

#include "actors/core/model/domain_list.hpp"
#include "actors/core/model/policy/tables.hpp"

namespace muster::model {

/// Stores config policies, and the verdicts of validations. See README.md.
struct policy_domain {
  static constexpr std::uint32_t number = 21;
  static constexpr std::uint32_t command_set = 9;
  static constexpr std::uint32_t strict_command_set = 10;

  static constexpr std::uint64_t policies_max = 1'000;
  static constexpr int verdicts_max = 64; ///< in one command

  static constexpr std::array watched_tables{policies::stamp_table::id};
  using commands = packed_command<number, pb::policies::Change>;
  using queries = packed_query<number, pb::policies::Read, pb::policies::Found>;

  static std::uint32_t command_set_of(const pb::policies::Change& command);
  static result<void> check(const pb::policies::Change& command);
  static applied apply(const apply_step& step,
                       const pb::policies::Change& command);
  static void query(const state_reader& state,
                    const pb::policies::Read& request,
                    pb::policies::Found& output);
};

} // namespace muster::model
