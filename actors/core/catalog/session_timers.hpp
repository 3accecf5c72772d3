#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "actors/core/catalog/table_snapshot.hpp"

namespace muster::catalog {

/// Detects Consul sessions that are no longer renewed. Each node measures from
/// the time it saw the last renewal, so clocks need not agree and a new node
/// never expires a session early. No I/O; not thread-safe.
class session_timers {
public:
  struct overdue {
    std::string id;
    std::uint64_t renewals = 0; ///< the count at the last renewal
  };

  /// Returns the sessions that were not renewed for twice their TTL, as in
  /// Consul. A session that still exists is reported again after a second.
  std::vector<overdue> find_overdue(const table_snapshot& now, steady_time at);

private:
  struct timer {
    std::uint64_t renewals = 0;
    steady_time until;
  };
  std::unordered_map<std::string, timer> known_;
  std::set<std::pair<steady_time, std::string>> by_time_;
  named_set<session> seen_; ///< at the last call
};

} // namespace muster::catalog
