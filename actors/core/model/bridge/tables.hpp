#pragma once

#include "actors/core/model/state_view.hpp"

namespace muster::model::bridged {

/// The IDs of the bridges that may overwrite entries on their remote side. A
/// restore empties it.
inline constexpr table_id trusted_table_id{227};

} // namespace muster::model::bridged
