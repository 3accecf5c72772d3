#pragma once

#include "protocols/apis/apollo/open_api/operation.hpp"

namespace muster::apollo {

/// Finds `query` in the IDs and names of applications and in the keys and
/// values of items. Unlike Apollo's global search, it is open to all users, and
/// returns only what the caller may read.
step search_by_text(call& in);

} // namespace muster::apollo
