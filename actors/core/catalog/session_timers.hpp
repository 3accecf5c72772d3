#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "actors/core/catalog/book.hpp"

namespace muster::catalog {

/// Which sessions nobody renews any more. Each node counts for itself from when
/// it heard of the last renewal, so that clocks need not agree, and a node that
/// has just come ends none too early. Pure; not thread-safe.
class session_timers {
public:
  struct overdue {
    std::string id;
    std::uint64_t renewals = 0; ///< as of when it was last renewed
  };

  /// Sessions that were not renewed for twice their time: Consul gives them
  /// that long, too. Said again a second later, if they are still there.
  std::vector<overdue> look(const book& now, steady_time at);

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
