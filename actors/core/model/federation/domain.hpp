#pragma once

#include <array>
#include <cstdint>

#include "actors/core/model/domain_list.hpp"
#include "actors/core/model/federation/tables.hpp"
#include "muster/federation.pb.h"

namespace muster::model {

/// Stores links to other datacenters, each namespace's home datacenter, and
/// copies of remote configs and catalogs. `sync_domain` has remote instances.
struct federation_domain {
  static constexpr std::uint32_t number = 18;
  static constexpr std::uint32_t command_set = 8;
  /// Of the commands that need `State::identity`.
  static constexpr std::uint32_t identity_command_set = 9;

  static constexpr std::array watched_tables{
      federated::site_table_id, federated::link_table_id,
      federated::home_table_id, federated::catalog_table_id,
      federated::conflict_table_id};
  using commands = packed_command<number, pb::federation::Change>;
  using queries =
      packed_query<number, pb::federation::Read, pb::federation::Found>;

  static std::uint32_t command_set_of(const pb::federation::Change& command);
  static result<void> check(const pb::federation::Change& command);
  /// The copy of a config is refused with `out_of_range` if it needs
  /// `removes_grays`, and with `aborted` if it is late or from another home.
  static applied apply(const apply_step& step,
                       const pb::federation::Change& command);
  static void query(const state_reader& state,
                    const pb::federation::Read& request,
                    pb::federation::Found& output);
};

} // namespace muster::model
