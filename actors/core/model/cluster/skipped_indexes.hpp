#pragma once

#include <cstdint>

namespace muster::model {

/// A restore or a recovery continues each log this far ahead, so that indexes,
/// IDs and fencing tokens of lost writes are not issued again. IDs are 4,096
/// times the index, and stay exact in JSON for 2,000 such jumps.
inline constexpr std::uint64_t skipped_indexes = 1'000'000'000;

} // namespace muster::model
