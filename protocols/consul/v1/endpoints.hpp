#pragma once

#include "protocols/consul/v1/base/endpoint.hpp"

namespace muster::consul::v1 {

/// All of them.
endpoint_list endpoints();

/// Finds who calls, checks what the endpoint needs, and runs its handler.
reply dispatch(const endpoint& to, call& c);

} // namespace muster::consul::v1
