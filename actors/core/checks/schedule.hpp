#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <unordered_map>
#include <utility>
#include <vector>

#include "actors/core/base/clock.hpp"

namespace muster::checks {

/// Identifies a check within one schedule. Never reused.
using check_id = std::uint64_t;

inline constexpr steady_time never = steady_time::max();

/// How often a check is probed, and how many results in a row are reported.
struct policy {
  /// From the end of one probe to the start of the next.
  milliseconds interval{1'000};
  /// Each interval is up to this much shorter or longer.
  milliseconds jitter{0};
  std::uint32_t successes_to_pass = 1;
  std::uint32_t failures_to_warn = 0; ///< 0: never warns
  std::uint32_t failures_to_fail = 1;
};

enum class outcome : std::uint8_t {
  success,
  failure,
  /// The probe says nothing about its target, and counts for no threshold.
  skipped,
};

/// The threshold that the latest results have reached.
enum class verdict : std::uint8_t { none, passing, warning, failing };

/// Decides when each health check is probed and when its results must be
/// reported. Pure: the jitter follows from the seed. Owned by a product's
/// schedule, and not thread-safe.
class schedule {
public:
  struct limits {
    /// Further probes wait, in the order in which they became due.
    std::size_t running_max = 1'024;
    /// Per call of `take_due`, so that a burst does not hold up the thread.
    std::size_t started_max = 1'000;
  };

  schedule(limits with, std::uint64_t seed) : limits_(with), random_(seed) {}

  /// The new check is not probed until `start` is called.
  check_id add(const policy& rules);
  /// A running probe of the check must still be passed to `finish`.
  void remove(check_id id);
  /// Applies from the next result on.
  void set_policy(check_id id, const policy& rules);

  /// The first probe is due at a random time within `spread` after `earliest`,
  /// so that checks that were added together do not run together.
  void start(check_id id, steady_time earliest, milliseconds spread);
  /// Ends probing, and discards all results as `reset` does.
  void stop(check_id id);
  /// Discards the results so far, including that of a running probe.
  void reset(check_id id);
  /// The next success or failure is reported regardless of the thresholds.
  void skip_thresholds_once(check_id id);

  /// The checks to probe now. None of them is due again before its `finish`.
  std::vector<check_id> take_due(steady_time now);
  /// Records a result and plans the next probe. A verdict is repeated with each
  /// further result that confirms it, so a report may get lost.
  verdict finish(check_id id, outcome outcome, steady_time now);

  /// Sets the check's one timer, for deadlines other than probes. `never`
  /// cancels it.
  void set_timer(check_id id, steady_time at);
  /// The check whose timer expired first, if any. The timer is then cleared.
  std::optional<check_id> take_expired(steady_time now);

  /// When `take_due` or `take_expired` next returns something, unless a probe
  /// finishes earlier.
  steady_time next_due() const;
  /// After `take_due`: whether a limit has held back a probe.
  bool is_behind(steady_time now) const;
  std::size_t running() const noexcept { return running_; }

private:
  using queue = std::set<std::pair<steady_time, check_id>>;
  struct entry {
    policy rules;
    bool is_started = false;
    bool is_running = false;
    bool is_outdated = false; ///< the result of the running probe is discarded
    bool skips_thresholds = false;
    std::uint64_t successes = 0; ///< in a row, as are `failures`
    std::uint64_t failures = 0;
    steady_time probe_at = never;
    steady_time timer_at = never;
  };

  static void requeue(queue& in, check_id id, steady_time& place,
                      steady_time to);
  static verdict count(entry& check, outcome outcome);
  milliseconds random_up_to(milliseconds most);

  limits limits_;
  std::uint64_t random_;
  check_id last_id_ = 0;
  std::unordered_map<check_id, entry> entries_;
  queue probes_;
  queue timers_;
  std::size_t running_ = 0;
};

} // namespace muster::checks
