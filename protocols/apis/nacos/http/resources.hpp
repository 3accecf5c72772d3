#pragma once

#include <string>
#include <vector>

#include "protocols/frontend/routing/route.hpp"

namespace muster::nacos {

/// Returns the resources that a request accesses. Only the parameter names of
/// the route's version are read, because a request may also carry others.
std::vector<std::string> resources_of(const common::route& row,
                                      const http::request& request);

} // namespace muster::nacos
