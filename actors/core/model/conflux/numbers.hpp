#pragma once

#include <cstdint>

#include "actors/core/model/changes/numbers.hpp"
#include "actors/core/model/state_view.hpp"

/// Storage constants for the front ends of Conflux, the config release API.
namespace muster::model::releases {

inline constexpr std::uint32_t domain_number = 5;
inline constexpr partition_id home{0};

/// One `pb::conflux::Release` per config, written when its rules change and
/// erased with it. Row changes are reported to listeners.
inline constexpr table_id release_table{140};
/// Pending webhook deliveries. Row changes are reported to listeners.
inline constexpr table_id delivery_table = changes::delivery_table_id;
/// Indexes approved proposals and canaries that await promotion. Row changes
/// are reported to listeners.
inline constexpr table_id maintenance_table = changes::maintenance_table_id;

} // namespace muster::model::releases
