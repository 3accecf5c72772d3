#pragma once

#include "protocols/apis/consul/v1/base/json.hpp"

namespace muster::consul::v1 {

/// Completes a stored configuration entry as Consul returns it: with default
/// values, with the zero values of fields that Consul never omits, and with
/// protocols and HTTP methods in their standard case.
void add_entry_defaults(json::object& entry);

} // namespace muster::consul::v1
