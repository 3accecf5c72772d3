#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/outage_detector.hpp"
#include "actors/core/model/lock/domain.hpp"

namespace muster::model {

/// Decides which locks have expired. It measures from when it learned of a
/// grant or renewal, on a monotonic clock, so no lock expires early whatever
/// the members' clocks say. It does no I/O and is not thread-safe.
class lock_timers {
public:
  /// How long an expired lock stays visible and can still be released.
  static constexpr milliseconds kept_for{60'000};

  std::uint64_t last_seen_version() const noexcept {
    return last_seen_version_;
  }

  /// Takes the rows after `last_seen_version`, in version order.
  void observe(const pb::Locks& updates, steady_time now) {
    for (const auto& row : updates.rows()) {
      last_seen_version_ = row.version();
      const auto left =
          row.is_expired() ? kept_for : milliseconds{row.ttl_ms()};
      timers_.emplace(now + left, timer{last_seen_version_, row.is_expired()});
    }
  }

  /// Forgets all timers. The rows have to be passed to `observe` again.
  void restart() {
    last_seen_version_ = 0;
    timers_.clear();
    sweep_.Clear();
  }

  /// Call it before each `due`. Holders cannot renew during an outage, so they
  /// get their full TTL again. True if the timers were restarted.
  bool restart_after_outage(steady_time now) {
    if (!outage_.poll(now))
      return false;
    restart();
    return true;
  }

  /// Returns the sweep that is due, and keeps returning it until `swept` is
  /// called.
  std::optional<pb::LockChange> due(steady_time now) {
    while (!timers_.empty() && timers_.begin()->first < now
           && size() < int{lock_domain::rows_max}) {
      const auto one = timers_.begin()->second;
      timers_.erase(timers_.begin());
      if (one.forgets) {
        sweep_.add_forgotten(one.version);
      } else {
        sweep_.add_expired(one.version);
        timers_.emplace(now + kept_for, timer{one.version, true});
      }
    }
    if (size() == 0)
      return std::nullopt;
    sweep_.set_kind(pb::LockChange::SWEEP);
    return sweep_;
  }

  void swept() { sweep_.Clear(); }

  /// Nothing becomes due until `observe` gets new rows.
  bool is_idle() const { return timers_.empty() && size() == 0; }

private:
  struct timer {
    std::uint64_t version = 0;
    bool forgets = false;
  };

  int size() const { return sweep_.expired_size() + sweep_.forgotten_size(); }

  outage_detector outage_;
  std::uint64_t last_seen_version_ = 0;
  /// Timers of released or renewed locks also fire, but have no effect.
  std::multimap<steady_time, timer> timers_;
  pb::LockChange sweep_;
};

} // namespace muster::model
