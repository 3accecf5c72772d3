#pragma once

#include <vector>

#include "protocols/apis/xds/mapping/endpoints.hpp"
#include "protocols/apis/xds/rules/rules.hpp"

namespace muster::xds {

/// Locality-aware load balancing: sets the endpoints' priorities and weights
/// for one client. The instances' own priorities come first. Pure, any thread.
std::vector<endpoint> localized(std::vector<endpoint> all,
                                const locality_policy& policy,
                                const locality& client,
                                const label_map& client_labels);

} // namespace muster::xds
