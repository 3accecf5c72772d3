#pragma once

#include "actors/core/model/state_view.hpp"

namespace muster::model::apollo {

/// A row for each member. A restore leaves it out, and is known by that.
inline constexpr table_id door_table{183};
/// Told. One row, from the first opening of a door on.
inline constexpr table_id renewal_table{184};

} // namespace muster::model::apollo
