#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

#include "actors/core/model/apollo/numbers.hpp"
#include "actors/core/model/domain_list.hpp"
#include "muster/apollo_items.pb.h"

namespace muster::model {

/// Stores the items of Apollo's namespaces and their commits, and imports and
/// exports them. apollo_items.proto describes each change and query.
struct apollo_items_domain {
  static constexpr std::uint32_t number = 8;
  static constexpr std::uint32_t command_set = apollo::command_set;

  using change = pb::apollo::items::Change;
  using changed = pb::apollo::items::Changed;
  using read = pb::apollo::items::Read;
  using found = pb::apollo::items::Found;

  /// The limit for a command, and for the items in a response.
  static constexpr std::size_t bytes_max = std::size_t{16} << 20U;
  static constexpr int targets_max = 100; ///< per sync
  static constexpr int pieces_max = 200;  ///< per import command

  static constexpr std::array watched_tables{table_id::role_binding};
  using commands = packed_command<number, change>;
  using queries = packed_query<number, read, found>;

  static result<void> check(const change& update);
  static applied apply(const apply_step& step, const change& update);
  static void query(const state_reader& state, const read& request,
                    found& output);
};

} // namespace muster::model
