#pragma once

#include <array>
#include <cstdint>
#include <string_view>

#include "actors/core/model/domain_list.hpp"
#include "muster/suspension.pb.h"

namespace muster::model {

/// Records which integrations with external systems are suspended until an
/// operator resumes them. Only a restore or a recovery creates the record,
/// before the cluster's first start, so a running cluster never suspends any.
struct suspension_domain {
  static constexpr std::uint32_t number = 19;
  static constexpr std::uint32_t command_set = 9;

  static constexpr table_id records{220};
  static constexpr std::string_view record_key = "integrations";
  static constexpr std::array watched_tables{records};
  using commands = packed_command<number, pb::Resume>;
  using queries =
      packed_query<number, pb::SuspensionRead, pb::SuspensionRecord>;

  static result<void> check(const pb::Resume& command);
  static applied apply(const apply_step& step, const pb::Resume& command);
  static void query(const state_reader& state,
                    const pb::SuspensionRead& request,
                    pb::SuspensionRecord& output);

  /// Returns the stored form of a record that suspends all integrations.
  static std::string all_suspended(pb::SuspensionRecord::Cause cause);
};

} // namespace muster::model
