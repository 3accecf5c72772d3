#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>

#include "actors/core/model/changes/limits.hpp"
#include "actors/core/model/conflux/numbers.hpp"
#include "actors/core/model/domain_list.hpp"
#include "muster/conflux.pb.h"

namespace muster::model {

/// Stores the data of Conflux, the config release API: configs with immutable
/// versions and release rules, tenants, proposals and webhooks (conflux.proto).
struct releases_domain {
  static constexpr std::uint32_t number = releases::domain_number;
  static constexpr std::uint32_t command_set = 6;
  static constexpr std::uint32_t etag_command_set = 9;
  static constexpr std::uint32_t decision_secret_command_set = 9;
  static constexpr std::uint32_t canary_end_command_set = 10;
  static constexpr std::uint32_t tenant_removal_command_set = 10;

  static constexpr std::uint64_t day_ms = 86'400'000;
  static constexpr std::uint64_t ended_proposal_ms = changes::ended_kept_ms;
  static constexpr std::size_t text_bytes_max = 4'096;
  static constexpr std::size_t schema_bytes_max = std::size_t{256} << 10U;
  static constexpr std::size_t key_bytes_max = 256;
  static constexpr int applications_max = 1'000;  ///< per tenant
  static constexpr std::size_t webhooks_max = 20; ///< per tenant
  static constexpr std::size_t open_proposals_max =
      changes::open_per_config_max;
  static constexpr std::uint64_t deliveries_max = changes::deliveries_max;
  /// The most rows in a page, and the most versions that one command prunes.
  static constexpr std::uint32_t rows_max = 1'000;
  static constexpr std::size_t page_bytes_max = std::size_t{2} << 20U;

  static constexpr std::array watched_tables{releases::release_table,
                                             releases::delivery_table,
                                             releases::maintenance_table};
  using commands = packed_command<number, pb::conflux::Change>;
  using queries = packed_query<number, pb::conflux::Read, pb::conflux::Found>;

  /// Changes with every release, new version and change of the settings.
  static std::string etag_of(const pb::conflux::Config& config);
  static result<void> check_etag(const pb::conflux::Config& config,
                                 const std::string& expected);

  static std::uint32_t command_set_of(const pb::conflux::Change& change);
  static result<void> check(const pb::conflux::Change& change);
  static applied apply(const apply_step& step,
                       const pb::conflux::Change& change);
  static void query(const state_reader& state, const pb::conflux::Read& request,
                    pb::conflux::Found& output);
};

} // namespace muster::model
