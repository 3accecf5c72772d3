#pragma once

#include <array>
#include <cstdint>

#include "actors/core/model/domain_list.hpp"
#include "muster/administration.pb.h"

namespace muster::model {

/// Assigns and removes the administrators' role, which Nacos' commands refuse
/// to do, and stores the time of the last good backup.
struct administration_domain {
  using change = pb::administration::Change;

  static constexpr std::uint32_t number = 23;
  static constexpr std::uint32_t command_set = 10;

  static constexpr table_id last_backup{238};
  static constexpr std::array watched_tables{table_id::role_binding,
                                             last_backup};
  using commands = packed_command<number, change>;
  using queries = packed_query<number, pb::administration::LastBackupRead,
                               pb::administration::LastBackup>;

  static result<void> check(const change& command);
  static applied apply(const apply_step& step, const change& command);
  static void query(const state_reader& state,
                    const pb::administration::LastBackupRead& request,
                    pb::administration::LastBackup& output);
};

} // namespace muster::model
