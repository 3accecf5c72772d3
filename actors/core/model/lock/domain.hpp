#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

#include "actors/core/model/domain_list.hpp"
#include "muster/lock.pb.h"

namespace muster::model {

/// Non-reentrant distributed locks. No command compares times: a lock is held
/// until it is released or a sweep expires it (timers.hpp).
struct lock_domain {
  static constexpr std::uint32_t number = 3;
  static constexpr std::uint32_t command_set = 5;
  static constexpr std::uint32_t ttl_ms_default = 30'000;
  static constexpr std::uint32_t ttl_ms_max = 1'800'000;
  static constexpr std::size_t name_bytes_max = 1'024;
  static constexpr std::uint64_t held_max = 100'000;
  /// The most rows in a query result or a sweep.
  static constexpr std::uint32_t rows_max = 1'000;

  static constexpr table_id locks{120};
  static constexpr std::array watched_tables{locks};
  using commands = packed_command<number, pb::LockChange>;
  using queries = packed_query<number, pb::LocksRead, pb::Locks>;

  static result<void> check(const pb::LockChange& change);
  static applied apply(const apply_step& step, const pb::LockChange& change);
  static void query(const state_reader& state, const pb::LocksRead& request,
                    pb::Locks& output);
};

} // namespace muster::model
