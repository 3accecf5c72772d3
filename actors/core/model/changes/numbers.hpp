#pragma once

#include "actors/core/model/state_view.hpp"

/// The tables that changes share with Conflux, whose domain watches them.
namespace muster::model::changes {

inline constexpr table_id delivery_table_id{141};
/// An index of what Conflux's job has to do, such as approved proposals.
inline constexpr table_id maintenance_table_id{142};

} // namespace muster::model::changes
