#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

#include "actors/core/model/apollo/numbers.hpp"
#include "actors/core/model/domain_list.hpp"
#include "muster/apollo_structure.pb.h"

namespace muster::model {

/// Commands and queries for Apollo's applications, namespace definitions
/// (AppNamespace), clusters, namespaces, access keys and stored settings.
struct apollo_structure_domain {
  static constexpr std::uint32_t number = 7;
  static constexpr std::uint32_t command_set = apollo::command_set;

  static constexpr int list_max = 1'000; ///< for any list in a change
  static constexpr std::size_t keys_max =
      5; ///< per application and environment
  static constexpr std::size_t setting_bytes_max = std::size_t{64} << 10U;
  static constexpr int settings_max = 100;
  /// The limit for the items in one response.
  static constexpr std::size_t shown_bytes_max = std::size_t{32} << 20U;

  using change = pb::apollo::structure::Change;
  using changed = pb::apollo::structure::Changed;
  using read = pb::apollo::structure::Read;
  using found = pb::apollo::structure::Found;

  static constexpr std::array watched_tables{apollo::notice_table,
                                             table_id::role_binding};
  using commands = packed_command<number, change>;
  using queries = packed_query<number, read, found>;

  static std::uint32_t command_set_of(const change& update);
  static result<void> check(const change& update);
  static applied apply(const apply_step& step, const change& update);
  static void query(const state_reader& state, const read& request,
                    found& output);
};

} // namespace muster::model
