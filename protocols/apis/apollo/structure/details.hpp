#pragma once

#include "protocols/apis/apollo/open_api/operation.hpp"

namespace muster::apollo::structure {

/// Responds with a namespace and its gray branch, each with its revision and
/// current release, and with the releases that the config service gives a
/// client with the query's `ip`, `label` and `dataCenter`.
step show_details(call& in);

} // namespace muster::apollo::structure
