#pragma once

#include <cstdint>

#include "actors/core/model/state_view.hpp"

/// The partition, command set and table numbers that Apollo's front ends need.
namespace muster::model::apollo {

/// All data is in one partition, because notices need a single sequence and a
/// client's response may combine the namespaces of two applications.
inline constexpr partition_id home{0};
inline constexpr std::uint32_t command_set = 6;

/// The latest client notification (`pb::apollo::Notice`) of each main
/// namespace, also after its deletion. Row changes are reported to listeners.
inline constexpr table_id notice_table{160};

/// How far each linked namespace has followed its Nacos config. Where this
/// command set is active, a row is deleted with its namespace.
inline constexpr table_id link_position_table{196};
inline constexpr std::uint32_t link_removal_command_set = 10;

} // namespace muster::model::apollo
