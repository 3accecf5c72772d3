#pragma once

#include "actors/core/model/state_view.hpp"

/// Table IDs of the config service that Apollo's clients read from.
namespace muster::model::apollo {

/// One row per member. A restore omits this table, which is how it is detected.
inline constexpr table_id endpoint_table{183};
/// Has one row once any member has served the Apollo API. Row changes are
/// reported to listeners.
inline constexpr table_id renewal_table{184};

} // namespace muster::model::apollo
