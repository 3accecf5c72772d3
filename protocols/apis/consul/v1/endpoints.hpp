#pragma once

#include "protocols/apis/consul/v1/base/endpoint.hpp"

namespace muster::consul::v1 {

/// Returns all endpoints of Consul's HTTP API.
endpoint_list endpoints();

/// Authenticates the caller, checks the endpoint's needs and runs its handler.
reply dispatch(const endpoint& to, call& c);

} // namespace muster::consul::v1
