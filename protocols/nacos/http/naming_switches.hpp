#pragma once

#include <atomic>
#include <cstdint>
#include <mutex>

#include "actors/api/naming_pauses.hpp"
#include "actors/core/naming/check_schedule.hpp"
#include "protocols/nacos/codec/heartbeat.hpp"

namespace muster::nacos {

/// The switches that act, with Nacos' defaults.
struct switch_values {
  std::uint64_t changes = 0; ///< of two states the one with more is newer
  bool checks = true;
  bool pushes = true;
  bool light_beats = true;
  bool ephemeral_by_default = true;
  milliseconds beat_interval = heartbeat{}.interval;
  naming::check_rules rules = {};
};

/// The stored switches as this node has last read them. Any thread.
class naming_switches {
public:
  switch_values now() const {
    // Each beat asks, and in most clusters nobody ever touches a switch.
    if (!is_changed_)
      return {};
    const std::lock_guard lock(mutex_);
    return values_;
  }

  /// Puts them in force, unless newer ones are.
  void follow(const switch_values& stored) {
    const std::lock_guard lock(mutex_);
    if (stored.changes <= values_.changes)
      return;
    values_ = stored;
    is_changed_ = true;
    api::naming_paused().expiry = !stored.checks;
    api::naming_paused().pushes = !stored.pushes;
  }

private:
  std::atomic<bool> is_changed_{false};
  mutable std::mutex mutex_;
  switch_values values_;
};

} // namespace muster::nacos
