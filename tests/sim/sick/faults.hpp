#pragma once

#include <cstdint>

#include "tests/sim/raft/world.hpp"

namespace muster::sim {

/// So many consecutive seeds try every fault on three and on five nodes.
inline constexpr std::uint64_t sick_seeds_per_round = 38;

/// Makes one node, disk, link or clock sick, and checks that writes go on, that
/// the right member is named, and that nothing else moves.
report run_sick(std::uint64_t seed);

} // namespace muster::sim
