#pragma once

#include <string_view>

#include "protocols/apis/consul/v1/base/json.hpp"

/// Network coordinates. Muster does not measure them; clients report them.
namespace muster::consul::v1 {

/// Returns the coordinate of a node for which none was reported.
json::object origin();

/// Returns the round-trip time in seconds between two nodes, given their
/// lowercase names. It is infinite if either has no coordinate.
double distance(const call& c, std::string_view from, std::string_view to);

} // namespace muster::consul::v1
