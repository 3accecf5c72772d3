#pragma once

#include <optional>
#include <string>

#include "actors/core/rollout/fleet.hpp"

/// Judges a change by its readers, cohort by cohort. Pure; one thread.
namespace muster::rollout {

/// A question about one reader that the next samples will answer.
struct open_case {
  int since = 0;
  std::string text;
};

/// Each text is empty unless it applies.
struct verdict {
  std::string failure = {}; ///< the change must be rolled back
  std::string doubt = {};   ///< the bake time must not advance
  std::optional<open_case> oldest_case = {};
};

/// Marks the cohorts of the readers that have run well for `bake_time`. The
/// `margin` lets a crash at its very end show first.
void mark_tested(steady_time now, milliseconds bake_time, milliseconds margin,
                 fleet& known);

/// Also extends the cohorts' histories.
verdict judge_readers(std::uint64_t time_ms, fleet& known,
                      wire::Evidence& evidence);

} // namespace muster::rollout
