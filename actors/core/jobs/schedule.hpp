#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>

#include "actors/core/base/clock.hpp"

/// When a background job runs its rounds.
namespace muster::jobs {

enum class scope : std::uint8_t {
  every_node,
  /// Only on the leader of the job's partition. A standalone node is the leader
  /// of all partitions.
  leader,
};

struct timing {
  /// The longest pause after a successful round. 0: wait for a wake-up.
  milliseconds interval{0};
  /// The shortest pause after a successful round, which batches wake-ups.
  milliseconds spacing{0};
  /// The pause after a failed round doubles from `retry_min` to `retry_max`. A
  /// wake-up shortens it to `retry_min`, so that an item that always fails does
  /// not delay new work.
  milliseconds retry_min{250};
  milliseconds retry_max{2'000};
};

/// What a round knows when it starts. The flags stay set until a round that saw
/// them has succeeded.
struct round_input {
  /// The term in which this node leads the job's partition; 0 if it does not.
  std::uint64_t term = 0;
  /// The job has just started, its actor was restarted, or `term` has changed.
  bool is_first = false;
  /// Rows of the job's tables may have changed. Also set with `is_first`.
  bool rows_changed = false;
};

struct round_result {
  bool succeeded = false;
  /// When the round wants the next one, at the latest.
  std::optional<steady_time> wake_at = {};
};

/// Decides when one job's next round starts. Rounds never overlap, and any
/// number of wake-ups during a round cause one more. A new schedule is due at
/// once, because it cannot know what its predecessor had pending.
///
/// Pure; owned by the job's actor.
class schedule {
public:
  /// `inherits_round`: a round that a predecessor started has yet to `finish`.
  schedule(scope where, timing times, bool inherits_round = false)
      : scope_(where), times_(times) {
    if (inherits_round)
      running_.emplace();
  }

  void set_term(std::uint64_t term) {
    if (term == pending_.term)
      return;
    pending_ = {term, true, true};
    is_woken_ = true;
    not_before_ = {};
    retry_after_ = {};
  }

  void wake() { is_woken_ = true; }
  void rows_changed() { is_woken_ = pending_.rows_changed = true; }

  /// Empty during a round, and while only an event can cause one. The time may
  /// be in the past.
  std::optional<steady_time> next_round() const {
    if (running_ || (scope_ == scope::leader && pending_.term == 0))
      return std::nullopt;
    if (is_woken_)
      return not_before_;
    if (timer_)
      return std::max(*timer_, not_before_);
    return std::nullopt;
  }

  /// Call it once the time of `next_round` has come.
  round_input begin() {
    is_woken_ = false;
    running_ = std::exchange(pending_, {pending_.term, false, false});
    return *running_;
  }

  void finish(const round_result& result, steady_time now) {
    const auto ended = std::exchange(running_, std::nullopt);
    // A round of an earlier term must not delay the first one of this term.
    if (!ended || ended->term != pending_.term)
      return;
    timer_ = result.wake_at;
    if (result.succeeded) {
      retry_after_ = {};
      not_before_ = now + times_.spacing;
      if (times_.interval > milliseconds{0})
        wake_by(now + times_.interval);
      return;
    }
    pending_.is_first |= ended->is_first;
    pending_.rows_changed |= ended->rows_changed;
    retry_after_ = std::max(times_.retry_min,
                            std::min(2 * retry_after_, times_.retry_max));
    not_before_ = now + times_.retry_min;
    wake_by(now + retry_after_);
  }

private:
  void wake_by(steady_time at) { timer_ = std::min(timer_.value_or(at), at); }

  scope scope_;
  timing times_;
  round_input pending_{0, true, true};
  std::optional<round_input> running_;
  bool is_woken_ = true;
  std::optional<steady_time> timer_;
  steady_time not_before_{};
  milliseconds retry_after_{0};
};

} // namespace muster::jobs
