#pragma once

#include <string_view>

#include "protocols/consul/v1/base/json.hpp"

/// Where nodes are in the network. Muster measures nothing: clients say it.
namespace muster::consul::v1 {

/// Of a node that nobody has placed.
json::object origin();

/// The round trip between two nodes in seconds, by their names in lower case;
/// infinite if one has no coordinate.
double distance(const call& c, std::string_view from, std::string_view to);

} // namespace muster::consul::v1
