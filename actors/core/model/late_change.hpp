#pragma once

#include <cstdint>

namespace muster::model {

/// Whether a former leader's change arrives after a newer one. A job's term
/// fences only its own partition, so the others compare the proposers' times.
constexpr bool is_late_change(std::uint64_t time_ms,
                              std::uint64_t last_change_ms) {
  // No command is on its way for longer, so beyond this a clock was wrong.
  constexpr std::uint64_t lateness_max_ms = 60'000;
  return last_change_ms > time_ms && last_change_ms - time_ms < lateness_max_ms;
}

} // namespace muster::model
