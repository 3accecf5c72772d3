#pragma once

#include <array>
#include <cstdint>

#include "actors/core/model/domain_list.hpp"
#include "actors/core/model/table.hpp"
#include "muster/sync.pb.h"

namespace muster::model {

/// Instances and configs that are copies of another system's objects. Only
/// their source changes or removes them. Such instances are not probed, and do
/// not decide whether their service is ephemeral or persistent.
struct sync_domain {
  static constexpr std::uint32_t number = 17;
  static constexpr std::uint32_t command_set = 8;
  static constexpr int instances_max = 10'000; ///< in one command

  static constexpr std::array<table_id, 0> watched_tables{};
  using commands = packed_command<number, pb::SyncChange>;
  using queries = packed_query<number, pb::SyncRead, pb::SyncFound>;

  static result<void> check(const pb::SyncChange& command);
  /// A config is refused with `already_exists` if it has another owner, and
  /// with `aborted` if a newer change has been applied.
  static applied apply(const apply_step& step, const pb::SyncChange& command);
  static void query(const state_reader& state, const pb::SyncRead& request,
                    pb::SyncFound& output);
};

/// One page of what a source has stored.
page<pb::SyncedEntry> synced_entries(const state_reader& state,
                                     std::string_view source, bool of_configs,
                                     std::string_view from, std::size_t limit);
/// The change that would store the instances of `entry` again.
pb::SyncChange::Instances stored_instances(const state_reader& state,
                                           std::string_view source,
                                           const pb::SyncedEntry& entry);

} // namespace muster::model
