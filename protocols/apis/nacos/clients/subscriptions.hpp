#pragma once

#include <string>

#include "protocols/apis/nacos/http/calls.hpp"

namespace muster::nacos::clients {

/// Returns, as JSON, which services of a namespace subscribe to which. A
/// subscriber stands for the services that its connection has registered, or
/// else for those at its IP address. Services that the caller cannot read are
/// left out. `search` selects subscriptions by a part of either name.
awaitable<or_error<std::string>> subscriptions(context& c);

} // namespace muster::nacos::clients
