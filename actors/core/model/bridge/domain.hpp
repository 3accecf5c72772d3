#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "actors/core/model/domain_list.hpp"
#include "muster/bridge.pb.h"

namespace muster::model {

/// Bridges to a running Nacos, Consul or Apollo: their settings, the digests
/// with which both sides last agreed, and conflicts.
///
/// Invariants: no two bridges copy the same entry, a bridge's phase never goes
/// back, and its other rows are erased before it is.
struct bridge_domain {
  static constexpr std::uint32_t number = 20;
  static constexpr std::uint32_t command_set = 9;
  /// Of split scopes, protected keys, copies in the catalog and more metadata.
  static constexpr std::uint32_t faithful_command_set = 10;

  static constexpr std::size_t bridges_max = 16;
  static constexpr int scopes_max = 1'000;
  static constexpr std::size_t conflicts_max = 1'000; ///< of one bridge

  static constexpr table_id bridges{222};
  static constexpr std::array watched_tables{bridges};
  /// Its bases name the remote side's members. No real scope starts with a
  /// slash.
  static constexpr const char* identity_scope = "/identity";
  using commands = packed_command<number, pb::bridge::Change>;
  using queries = packed_query<number, pb::bridge::Read, pb::bridge::Found>;

  static std::uint32_t command_set_of(const pb::bridge::Change& command);
  static result<void> check(const pb::bridge::Change& command);
  static applied apply(const apply_step& step,
                       const pb::bridge::Change& command);
  static void query(const state_reader& state, const pb::bridge::Read& request,
                    pb::bridge::Found& output);

  /// Fails if the two cannot exist together.
  static result<void> check_coexistence(const pb::bridge::Bridge& added,
                                        const pb::bridge::Bridge& existing);
  /// Whether another scope of the bridge has all or part of this one's entries.
  static bool covers(const pb::bridge::Bridge& bridge, std::string_view scope);
};

} // namespace muster::model
