#pragma once

#include "actors/core/rollout/fleet.hpp"

/// Finds out which readers have come and gone, and why. Pure; one thread.
namespace muster::rollout {

// These count samples.
/// Consecutive samples that must agree before anything is concluded.
inline constexpr int confirmations = 3;
/// A reader has run well once it has had the change for this long.
inline constexpr int probation = 4;
/// How long a deployment can seem to rest, or a process can drain.
inline constexpr int deployment_gap = 12;
/// How long a process can take from its first download until it listens.
inline constexpr int start_time = 24;

/// Draws the conclusions from the sample that was just taken. While clients
/// move between members, it only notes who has the change.
void follow_readers(const rollout_state& state, const observation& seen,
                    steady_time now, fleet& known);

/// Whether a control reader has left since the stage began.
inline bool has_lost_control(const fleet& known, const cohort& group) {
  return group.control_lost_at > known.stage_began_at;
}

} // namespace muster::rollout
