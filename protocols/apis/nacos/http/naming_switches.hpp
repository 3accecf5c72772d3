#pragma once

#include <atomic>
#include <cstdint>
#include <memory>

#include "actors/api/naming_pauses.hpp"
#include "actors/core/base/atomic_ptr.hpp"
#include "actors/core/naming/check_schedule.hpp"
#include "protocols/apis/nacos/codec/heartbeat.hpp"

namespace muster::nacos {

/// Nacos' "switches": cluster-wide runtime settings of service discovery. These
/// are the ones that have an effect, with Nacos' defaults.
struct switch_values {
  std::uint64_t changes = 0; ///< the version; a greater value is newer
  bool checks = true;
  bool pushes = true;
  bool light_beats = true;
  bool ephemeral_by_default = true;
  milliseconds beat_interval = heartbeat{}.interval;
  naming::check_rules rules = {};
};

/// The stored switches as this node last read them. The class is thread-safe.
class naming_switches {
public:
  switch_values now() const {
    // Every heartbeat reads this, and most clusters never change a switch.
    if (!is_changed_)
      return {};
    return *values_.load();
  }

  /// Applies the switches unless newer ones are already in effect.
  void follow(const switch_values& stored) {
    auto latest = values_.load();
    const auto next = std::make_shared<const switch_values>(stored);
    do {
      if (stored.changes <= latest->changes)
        return;
    } while (!values_.compare_exchange(latest, next));
    is_changed_ = true;
    // Repeats if another thread has stored newer switches meanwhile.
    do {
      latest = values_.load();
      api::naming_paused().expiry = !latest->checks;
      api::naming_paused().pushes = !latest->pushes;
    } while (latest != values_.load());
  }

private:
  std::atomic<bool> is_changed_{false};
  atomic_ptr<std::shared_ptr<const switch_values>> values_{
      std::make_shared<const switch_values>()};
};

} // namespace muster::nacos
