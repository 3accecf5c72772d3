#pragma once

#include <cstdint>
#include <memory>
#include <optional>

#include "muster/lock.pb.h"
#include "protocols/common/calls/node_calls.hpp"

/// Locks for all APIs that offer them. The coroutines follow node_calls.hpp.
namespace muster::common {

class metrics_registry;

inline constexpr partition_id lock_partition{0};

struct lock_outcome {
  bool is_done = false;
  std::optional<pb::LockRecord> holder; ///< after the change
};

/// Returns the TTL granted for a requested one; negative selects the default.
std::uint32_t lock_ttl_ms(std::int64_t wanted) noexcept;

awaitable<result<lock_outcome>> change_lock(asker by, pb::LockChange change);
/// Reads the locks from this node's applied state.
awaitable<result<pb::Locks>> read_locks(asker by, pb::LocksRead what);

/// Registers the counters of `change_lock`.
void add_lock_metrics(metrics_registry& metrics);

} // namespace muster::common
