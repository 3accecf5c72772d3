#pragma once

#include <string>
#include <vector>

#include "protocols/frontend/routing/route.hpp"

namespace muster::nacos {

/// Returns the resources for which a request needs permission. It reads only
/// the parameters of the route's API version, as a request may carry others.
std::vector<std::string> resources_of(const common::route& row,
                                      const http::request& request);

} // namespace muster::nacos
