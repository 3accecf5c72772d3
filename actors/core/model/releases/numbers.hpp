#pragma once

#include <cstdint>

#include "actors/core/model/state_view.hpp"

/// What front-ends have to know of configs with release rules.
namespace muster::model::releases {

inline constexpr std::uint32_t domain_number = 5;
inline constexpr partition_id home{0};

/// Told. A `pb::conflux::Release` for each config: written when its rules
/// change, erased with it.
inline constexpr table_id release_table{140};
/// Told. The calls of webhooks that are owed.
inline constexpr table_id delivery_table{141};
/// Told. Leads to approved proposals and to canaries that wait for their time.
inline constexpr table_id chore_table{142};

} // namespace muster::model::releases
