#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

#include "actors/core/model/apollo/numbers.hpp"
#include "actors/core/model/domain_list.hpp"
#include "muster/apollo_releases.pb.h"

namespace muster::model {

/// Commands and queries for Apollo's releases, gray branches and their history.
struct apollo_releases_domain {
  static constexpr std::uint32_t number = 9;
  static constexpr std::uint32_t command_set = apollo::command_set;

  static constexpr std::size_t text_bytes_max = 1'024;
  /// The limit for all rules of a branch together, and for the keys it deletes.
  static constexpr std::size_t list_bytes_max = std::size_t{256} << 10U;
  static constexpr std::size_t page_bytes_max = std::size_t{32} << 20U;

  using change = pb::apollo::releasing::Change;
  using changed = pb::apollo::releasing::Changed;
  using read = pb::apollo::releasing::Read;
  using found = pb::apollo::releasing::Found;

  static constexpr std::array watched_tables{apollo::notice_table};
  using commands = packed_command<number, change>;
  using queries = packed_query<number, read, found>;

  static result<void> check(const change& update);
  static applied apply(const apply_step& step, const change& update);
  static void query(const state_reader& state, const read& request,
                    found& output);
};

} // namespace muster::model
