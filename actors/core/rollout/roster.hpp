#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "actors/core/rollout/fleet.hpp"

namespace muster::rollout {

/// The most readers that a roster stores, and the most keys in a selection.
inline constexpr std::size_t roster_size_max = 20'000;

/// Chooses the readers of the next stage after a roll call. The step enters
/// that stage, or says why it cannot begin. Pure; any thread.
wire::Step choose_clients(const rollout_state& state, const fleet& known,
                          bool can_list);

/// How many processes a stage reaches depends on which addresses it selects.
struct stage_reach {
  std::size_t least = 0;
  std::size_t most = 0;
};

/// `processes` has the number of those at each address. The result ends before
/// the first stage with zones or networks.
std::vector<stage_reach> estimate_reach(const wire::Plan& plan,
                                        std::vector<std::size_t> processes);

} // namespace muster::rollout
