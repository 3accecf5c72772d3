#pragma once

#include <array>
#include <cstdint>

#include "actors/core/model/domain_list.hpp"
#include "muster/checks.pb.h"

namespace muster::model {

/// Stores the health of persistent Nacos instances, in their own records, and
/// Nacos' naming switches (runtime settings). It lives in partition 0.
struct checks_domain {
  static constexpr std::uint32_t number = 2;
  static constexpr std::uint32_t command_set = 5;
  static constexpr int verdicts_max = 1'000;
  static constexpr table_id switches_table_id{110};
  static constexpr std::array watched_tables{switches_table_id};
  using commands = packed_command<number, pb::ChecksChange>;
  using queries = packed_query<number, pb::ChecksRead, pb::ChecksFound>;

  static result<void> check(const pb::ChecksChange& command);
  static applied apply(const apply_step& step, const pb::ChecksChange& command);
  static void query(const state_reader& state, const pb::ChecksRead& request,
                    pb::ChecksFound& output);
};

} // namespace muster::model
