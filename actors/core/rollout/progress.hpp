#pragma once

#include <cstdint>
#include <string>

#include "actors/core/rollout/plan.hpp"

/// The stored state of a rollout. Pure; any thread.
///
/// Invariants:
/// - No step takes the candidate from a client.
/// - A stage begins only after a roll call, with the roster of that call.
/// - Only the last stage can complete the rollout, once it selects everyone,
///   and not while it is paused.
namespace muster::rollout {

wire::Progress initial_progress();

/// Fails if the step does not fit the state. After a step that ends the
/// rollout, the caller must end it.
result<void> take_step(const wire::Plan& plan, const wire::Step& step,
                       wire::Progress& progress);

/// Returns the text of the `selection` once `stage` has begun.
std::string selection_text(const wire::Plan& plan, std::uint32_t stage,
                           std::uint64_t seed, const wire::Progress& progress);

/// `number` counts from 1.
inline const wire::Plan::Stage& stage_of(const wire::Plan& plan,
                                         std::uint32_t number) {
  return plan.stages(static_cast<int>(number) - 1);
}

inline bool is_counting(const wire::Progress& progress) {
  return progress.next_stage() != 0 && !progress.needs_roll_call();
}

} // namespace muster::rollout
