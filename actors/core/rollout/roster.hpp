#pragma once

#include <cstddef>
#include <cstdint>

#include "actors/core/rollout/observation.hpp"

namespace muster::rollout {

/// The most clients in each group of a roster.
inline constexpr std::size_t group_size_max = 1'000;

/// Chooses the clients of the next stage from the answers to a roll call. The
/// step enters that stage, or says why it cannot begin. Pure; any thread.
wire::Step choose_clients(const wire::Plan& plan, std::uint64_t seed,
                          const wire::Progress& progress,
                          const observation& seen);

} // namespace muster::rollout
