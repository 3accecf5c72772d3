#pragma once

#include <cstdint>

#include "actors/core/model/state_view.hpp"

/// The constants of Apollo's records that front ends need.
namespace muster::model::apollo {

/// All data is in one partition, because notices need a single sequence and a
/// client's response may combine the namespaces of two applications.
inline constexpr partition_id home{0};
inline constexpr std::uint32_t command_set = 6;

/// One `pb::apollo::Notice` for each main namespace that ever had one. Row
/// changes are reported to listeners.
inline constexpr table_id notice_table{160};

} // namespace muster::model::apollo
