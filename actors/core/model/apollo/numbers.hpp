#pragma once

#include <cstdint>

#include "actors/core/model/state_view.hpp"

/// What front-ends have to know of Apollo's records.
namespace muster::model::apollo {

/// All is in one partition: notices need one sequence, and a client's answer
/// may come from the namespaces of two applications.
inline constexpr partition_id home{0};
inline constexpr std::uint32_t command_set = 6;

/// Told. A `pb::apollo::Notice` for each main namespace that ever had one.
inline constexpr table_id notice_table{160};

} // namespace muster::model::apollo
