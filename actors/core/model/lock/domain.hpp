#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

#include "actors/core/model/domain_list.hpp"
#include "muster/lock.pb.h"

namespace muster::model {

/// Distributed locks and their wait queues. No command compares times: a lock
/// is held until it is released or a sweep expires it (timers.hpp).
///
/// A free lock with waiters is granted only to the first one, whose row then
/// has `is_next`. No other waiter has it.
struct lock_domain {
  static constexpr std::uint32_t number = 3;
  static constexpr std::uint32_t command_set = 5;
  static constexpr std::uint32_t queue_command_set = 9;
  static constexpr std::uint32_t ttl_ms_default = 30'000;
  static constexpr std::uint32_t ttl_ms_max = 1'800'000;
  static constexpr std::size_t name_bytes_max = 1'024;
  static constexpr std::uint64_t held_max = 100'000;
  static constexpr std::uint64_t waiters_max = 10'000;
  static constexpr int queue_length_max = 1'000;
  /// A waiter's node renews it, so this is how long the waiters of a failed
  /// node can hold up a queue.
  static constexpr std::uint32_t waiter_ttl_ms = 15'000;
  /// The most rows in a query result or a sweep.
  static constexpr std::uint32_t rows_max = 1'000;

  static constexpr table_id locks{120};
  static constexpr std::array watched_tables{locks};
  using commands = packed_command<number, pb::LockChange>;
  using queries = packed_query<number, pb::LocksRead, pb::Locks>;

  static std::uint32_t command_set_of(const pb::LockChange& change) {
    return change.type() == pb::LOCK_PLAIN ? command_set : queue_command_set;
  }
  static result<void> check(const pb::LockChange& change);
  static applied apply(const apply_step& step, const pb::LockChange& change);
  static void query(const state_reader& state, const pb::LocksRead& request,
                    pb::Locks& output);
};

} // namespace muster::model
