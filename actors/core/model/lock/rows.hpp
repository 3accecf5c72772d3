#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/model/lock/domain.hpp"
#include "actors/core/model/table.hpp"

/// The keys, tables and indexes of locks and their waiters.
namespace muster::model {

/// `lock` is a record, a command or a query.
template <class Lock>
std::string lock_key(const Lock& lock) {
  auto key = key_codec::encode(lock.space(), lock.key());
  if (lock.type() != pb::LOCK_PLAIN)
    key_codec::append(key, static_cast<std::uint64_t>(lock.type()));
  return key;
}

/// Starts with an empty namespace, so that no list of locks contains waiters.
inline std::string waiter_key(std::string_view lock, std::string_view owner) {
  return key_codec::encode(std::string_view{}, lock, owner);
}

inline std::vector<std::string> lock_version_keys(std::string_view /*key*/,
                                                  const pb::LockRecord& row) {
  return {key_codec::encode(row.version())};
}

inline std::vector<std::string> waiter_fence_keys(std::string_view /*key*/,
                                                  const pb::LockRecord& row) {
  if (!row.is_waiter())
    return {};
  return {key_codec::encode(row.fence())};
}

inline std::string lock_state_of(std::string_view /*key*/,
                                 const pb::LockRecord& row) {
  if (row.is_waiter())
    return "waiting";
  return row.is_expired() ? "expired" : "held";
}

using locks_by_version = lookup_index<table_id{121}, lock_version_keys>;
using locks_by_state = counting_index<table_id{122}, lock_state_of>;
using waiters_by_fence = lookup_index<table_id{123}, waiter_fence_keys>;
using lock_table = table<lock_domain::locks, pb::LockRecord, locks_by_version,
                         locks_by_state, waiters_by_fence>;
/// Keyed like the lock. A queue is one row, because a scan for its first waiter
/// would have to skip the tombstones of all earlier ones.
using lock_queue_table = table<table_id{124}, pb::LockQueue>;

/// Counts the rows for which `lock_state_of` returns `lock_state`.
inline std::uint64_t count_locks(const state_reader& state,
                                 std::string_view lock_state) {
  const auto count = state.get(locks_by_state::id, lock_state);
  return count ? parse_count(*count) : 0;
}

} // namespace muster::model
