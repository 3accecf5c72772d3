#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

#include "actors/core/model/apollo/numbers.hpp"
#include "actors/core/model/domain_list.hpp"
#include "muster/apollo_migration.pb.h"

namespace muster::model {

/// Imports the data of an Apollo installation; see apollo_migration.proto.
struct apollo_migration_domain {
  static constexpr std::uint32_t number = 13;
  static constexpr std::uint32_t command_set = apollo::command_set;

  /// Limits per command. Senders stay far below them, except for a single large
  /// row.
  static constexpr std::size_t bytes_max = std::size_t{6} << 20U;
  static constexpr int rows_max = 1'000;

  using change = pb::apollo::migration::Change;
  using changed = pb::apollo::migration::Answer;
  using read = pb::apollo::migration::Read;
  using found = changed;

  static constexpr std::array watched_tables{apollo::notice_table,
                                             table_id::role_binding};
  using commands = packed_command<number, change>;
  using queries = packed_query<number, read, found>;

  static result<void> check(const change& update);
  static applied apply(const apply_step& step, const change& update);
  static void query(const state_reader& state, const read& request,
                    found& output);
};

} // namespace muster::model
