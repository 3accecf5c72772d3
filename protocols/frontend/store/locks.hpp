#pragma once

#include <cstdint>
#include <optional>

#include "muster/lock.pb.h"
#include "protocols/frontend/store/node_calls.hpp"
#include "protocols/frontend/store/store.hpp"

namespace muster::common {
class metrics_registry;
} // namespace muster::common

/// Distributed locks for the APIs' clients. On a thread with an actor bridge.
namespace muster::frontend {

inline constexpr partition_id lock_partition{0};

struct lock_outcome {
  bool is_done = false;
  std::optional<pb::LockRecord> holder; ///< after the change
  /// Set instead of `holder` if the caller is in the queue.
  std::optional<pb::LockRecord> waiter;
};

/// Limits a requested time to live. A negative value selects the default.
std::uint32_t lock_ttl_ms(std::int64_t requested) noexcept;

/// Returns the query for the lock that a command names.
pb::LocksRead lock_query(const pb::LockChange& change);

store::async<lock_outcome> change_lock(common::call_scope by,
                                       pb::LockChange change);
store::async<pb::Locks> read_locks(common::call_scope by,
                                   const pb::LocksRead& query,
                                   consistency level);

/// Registers the counters of `change_lock`.
void add_lock_metrics(common::metrics_registry& metrics);

} // namespace muster::frontend
