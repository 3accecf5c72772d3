#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "actors/core/rollout/observation.hpp"

namespace muster::rollout {

/// The most clients in each group of a roster.
inline constexpr std::size_t group_size_max = 1'000;

/// Chooses the clients of the next stage from the answers to a roll call. The
/// step enters that stage, or says why it cannot begin. Pure; any thread.
wire::Step choose_clients(const wire::Plan& plan, std::uint64_t seed,
                          const wire::Progress& progress,
                          const observation& seen);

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
