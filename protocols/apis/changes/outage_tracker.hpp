#pragma once

#include <chrono>
#include <cstddef>
#include <map>
#include <set>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "actors/core/model/keys.hpp"

namespace muster::changes {

/// Decides when a service has lost all its healthy instances. Pure. Every node
/// has one, so that a new leader knows what was healthy before it took over.
///
/// Invariant: a service is due only if this node has seen it healthy, and has
/// then seen it without a healthy instance for `grace`.
class outage_tracker {
public:
  /// A restart of a service's only instance is no outage.
  static constexpr std::chrono::seconds grace{15};
  /// By then, a leader has announced it.
  static constexpr std::chrono::minutes kept{10};

  void observe(const service_key& key, bool is_healthy, steady_time now) {
    if (is_healthy) {
      healthy_.insert(key);
      down_since_.erase(key);
    } else if (healthy_.erase(key) != 0) {
      down_since_[key] = now;
    }
  }

  /// For a new leader, whose view may have been incomplete until now.
  void restart_grace(steady_time now) {
    for (auto& [key, since] : down_since_)
      since = now;
  }

  std::vector<service_key> due(steady_time now, std::size_t limit) const {
    std::vector<service_key> out;
    for (const auto& [key, since] : down_since_)
      if (now - since >= grace && out.size() < limit)
        out.push_back(key);
    return out;
  }

  void mark_announced(const service_key& key) { down_since_.erase(key); }

  void forget_old(steady_time now) {
    std::erase_if(down_since_,
                  [now](const auto& one) { return now - one.second > kept; });
  }

  const std::set<service_key>& healthy() const noexcept { return healthy_; }

private:
  std::set<service_key> healthy_;
  std::map<service_key, steady_time> down_since_;
};

} // namespace muster::changes
