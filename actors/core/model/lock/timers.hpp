#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/outage_detector.hpp"
#include "actors/core/model/lock/domain.hpp"

namespace muster::model {

/// Says which locks' time is over. It counts from when it heard of a grant or
/// renewal, by a clock that never jumps: so no lock ends early, whatever the
/// members' clocks say. Pure; not thread-safe.
class lock_timers {
public:
  /// An expired lock is shown as such, and can be released, for so long.
  static constexpr milliseconds kept_for{60'000};

  std::uint64_t heard_up_to() const noexcept { return heard_; }

  /// Takes the rows after `heard_up_to`, in the order of their versions.
  void hear(const pb::Locks& news, steady_time now) {
    for (const auto& row : news.rows()) {
      heard_ = row.version();
      const auto left =
          row.is_expired() ? kept_for : milliseconds{row.ttl_ms()};
      timers_.emplace(now + left, timer{heard_, row.is_expired()});
    }
  }

  /// Forgets all timers. The rows have to be passed to `hear` again.
  void restart() {
    heard_ = 0;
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

  /// The sweep that is due. It is said again until `swept` is called.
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

  /// Nothing becomes due until `hear` gets new rows.
  bool is_idle() const { return timers_.empty() && size() == 0; }

private:
  struct timer {
    std::uint64_t version = 0;
    bool forgets = false;
  };

  int size() const { return sweep_.expired_size() + sweep_.forgotten_size(); }

  outage_detector outage_;
  std::uint64_t heard_ = 0;
  /// Those of released or renewed locks run out, too, and change nothing.
  std::multimap<steady_time, timer> timers_;
  pb::LockChange sweep_;
};

} // namespace muster::model
